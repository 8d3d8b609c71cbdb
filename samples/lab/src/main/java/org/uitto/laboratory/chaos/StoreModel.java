package org.uitto.laboratory.chaos;

import java.util.Optional;
import org.uitto.testkit.SequentialModel;

/** The sequential specification of the store, per key, against which histories are checked. */
final class StoreModel implements SequentialModel<Optional<String>, StoreOperation, StoreReply> {
    @Override
    public Optional<String> initial() {
        return Optional.empty();
    }

    @Override
    public Step<Optional<String>, StoreReply> apply(Optional<String> state, StoreOperation input) {
        return switch (input.verb()) {
            case GET -> new Step<>(state, StoreReply.found(state));
            case PUT -> new Step<>(Optional.of(input.value()), StoreReply.DONE);
            case APPEND -> new Step<>(Optional.of(state.orElse("") + input.value()), StoreReply.DONE);
            case CAS ->
                state.equals(Optional.of(input.expected()))
                        ? new Step<>(Optional.of(input.value()), StoreReply.DONE)
                        : new Step<>(state, StoreReply.NOT_SWAPPED);
            case DELETE -> new Step<>(Optional.empty(), StoreReply.DONE);
        };
    }

    @Override
    public Object part(StoreOperation input) {
        return input.key();
    }

    @Override
    public boolean isRead(StoreOperation input) {
        return input.verb() == StoreOperation.Verb.GET;
    }
}
