package org.uitto.kryo.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ConstructorFlowTest {
    record Normalizing(long id, String name, List<String> tags, int limit) {
        Normalizing {
            if (id < 0 || name == null) {
                throw new IllegalArgumentException(name);
            }
            name = name.trim();
            for (String tag : tags) {
                Objects.requireNonNull(tag, name);
            }
            tags = new ArrayList<>(tags);
            Objects.checkIndex(limit, tags.size());
            if (limit == 0) {
                limit = 100;
            }
        }
    }

    record Computing(int euros, long cents, boolean isOld, int level, List<Integer> history) {
        Computing {
            long converted = euros * 100L;
            cents = cents == 0 ? converted : cents;
            if (isOld) {
                isOld = false;
                level = 1;
            }
            List<Integer> all = new ArrayList<>(history);
            all.add(euros);
            history = all;
        }
    }

    record Explicit(String name, String slug, String title) {
        Explicit(String name, String slug, String title) {
            this.name = name;
            this.slug = slug == null ? name : slug;
            this.title = title;
        }

        @Override
        public String title() {
            return title == null ? name : title;
        }
    }

    @Test
    void validationAndNormalizationHaveNoInputs() {
        assertEquals(List.of("name from []", "tags from []", "limit from []"), changesOf(Normalizing.class));
    }

    @Test
    void followsVariablesConditionsAndLocalCollections() {
        assertEquals(
                List.of("cents from [euros]", "isOld from []", "level from [isOld]", "history from [euros]"),
                changesOf(Computing.class));
    }

    @Test
    void followsAssignmentsOfFieldsAndAccessors() {
        assertEquals(List.of("slug from [name]", "title from [name]"), changesOf(Explicit.class));
    }

    private static List<String> changesOf(Class<?> type) {
        ConstructorFlow flow = ConstructorFlow.of(type);
        return Stream.of(type.getRecordComponents())
                .map(RecordComponent::getName)
                .filter(flow::mayChange)
                .map(name -> name + " from " + flow.inputsOf(name))
                .toList();
    }
}
