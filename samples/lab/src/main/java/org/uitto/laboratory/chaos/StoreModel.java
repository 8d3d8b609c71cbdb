package org.uitto.laboratory.chaos;

import java.util.Optional;
import org.uitto.testkit.SequentialModel;

/** The sequential specification of the store, per key, against which histories are checked. */
final class StoreModel implements SequentialModel<Optional<String>, StoreInput, StoreReply> {
    @Override
    public Optional<String> initial() {
        return Optional.empty();
    }

    @Override
    public Step<Optional<String>, StoreReply> apply(Optional<String> state, StoreInput input) {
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
    public Object part(StoreInput input) {
        return input.key();
    }

    @Override
    public boolean isRead(StoreInput input) {
        return input.verb() == StoreInput.Verb.GET;
    }
}
