package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.pekko.ConfigurationException;
import org.junit.jupiter.api.Test;
import org.uitto.ReplicatedActor;
import org.uitto.entity.internal.layout.SliceRange;

class SliceRangeTest {
    @Test
    void partitionsTheSlicesEvenly() {
        for (int groups = 1; groups <= 128; groups++) {
            int count = groups;
            int next = 0;
            for (SliceRange part : IntStream.range(0, groups)
                    .mapToObj(number -> new SliceRange(number, count))
                    .toList()) {
                assertEquals(next, part.firstSlice());
                next = part.endSlice();
                assertTrue(next - part.firstSlice() - EntityTypeKey.SLICES / groups <= 1, part::toString);
                for (int slot = part.firstSlice(); slot < next; slot++) {
                    assertEquals(part, SliceRange.of(slot, groups));
                    assertTrue(part.contains(slot));
                }
            }
            assertEquals(EntityTypeKey.SLICES, next);
        }
    }

    @Test
    void groupNamesAreUniqueAndTheFirstIsStable() {
        Set<String> names = new HashSet<>();
        for (String type : List.of("Purse", "2-Purse", "-2-Purse", "Purse2", "2", "x".repeat(80))) {
            EntityTypeKey<?> key = new EntityTypeKey<>(type);
            assertEquals("entities-" + type, new SliceRange(0, 9).groupOf(key));
            for (int number = 0; number < 128; number++) {
                String name = new SliceRange(number, 128).groupOf(key);
                assertTrue(names.add(name), name);
                ReplicatedActor.of(name, () -> new Purse("-")); // Throws for an invalid name.
            }
        }
        assertTrue(names.contains("entities3-Purse"));
    }

    @Test
    void rejectsInvalidGroupCounts() {
        assertThrows(IllegalArgumentException.class, () -> Purse.entity().withGroups(0));
        assertThrows(IllegalArgumentException.class, () -> Purse.entity().withGroups(129));
        ConfigurationException refusal = assertThrows(
                ConfigurationException.class,
                () -> Purse.entity().groups(ConfigFactory.parseString("uitto.entities.groups = 0")));
        assertTrue(
                String.valueOf(refusal.getMessage()).startsWith("uitto.entities.groups (String: 1): 0 is invalid."),
                refusal::getMessage);
        assertEquals(3, Purse.entity().withGroups(3).withRole("any").groups(ConfigFactory.empty()));
    }
}
