package org.uitto.entity.transactions;

import java.util.List;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.SourceShape;
import org.apache.pekko.stream.stage.AsyncCallback;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.stream.stage.OutHandler;
import org.jspecify.annotations.Nullable;

/** The source of {@link Transactions#watch}. It has no buffer, so that a slow subscriber gets the latest result. */
final class WatchStage<R> extends GraphStage<SourceShape<R>> {
    private final LiveQuery.Definition definition;
    private final SourceShape<R> shape = SourceShape.of(Outlet.create("watch"));

    WatchStage(LiveQuery.Definition definition) {
        this.definition = definition;
    }

    @Override
    public SourceShape<R> shape() {
        return shape;
    }

    @Override
    public GraphStageLogic createLogic(Attributes attributes) {
        return new Logic();
    }

    private final class Logic extends GraphStageLogic implements OutHandler {
        private final Watcher watcher = definition.client().watcher();
        private final AsyncCallback<Runnable> inStream = createAsyncCallback(Runnable::run);

        private final LiveQuery.Subscriber subscriber = new LiveQuery.Subscriber() {
            // Each subscriber decodes its own copy, which it may change.
            @Override
            void onResult(byte[] result) {
                inStream.invoke(() -> {
                    R value = TransactionKey.resultOf(result, List.of(), definition.client().results);
                    push(shape.out(), value);
                });
            }

            @Override
            void onEnd(@Nullable Throwable failure) {
                inStream.invoke(failure == null ? Logic.this::completeStage : () -> failStage(failure));
            }
        };

        Logic() {
            super(shape);
            setHandler(shape.out(), this);
        }

        @Override
        public void preStart() {
            watcher.subscribe(subscriber, definition);
        }

        @Override
        public void onPull() {
            watcher.onDemand(subscriber);
        }

        @Override
        public void postStop() {
            watcher.unsubscribe(subscriber);
        }
    }
}
