package org.uitto.samples.etcd;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnknownFieldSet;
import com.ibm.etcd.api.Event;
import com.ibm.etcd.api.WatchCreateRequest;
import com.ibm.etcd.api.WatchResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Splits large watch responses for clients that ask for it, so that each message stays within their size limit. */
final class WatchFragments {
    /** The number of the request's field {@code fragment}, which the generated class lacks. */
    private static final int FRAGMENT_FIELD = 8;

    /** Covers the header and the other fields of a response. */
    private static final int ENVELOPE_BYTES = 100;

    private WatchFragments() {}

    static boolean areRequested(WatchCreateRequest request) {
        return request.getUnknownFields().getField(FRAGMENT_FIELD).getVarintList().stream()
                .anyMatch(value -> value != 0);
    }

    /** Sets the field {@code fragment}. */
    static WatchCreateRequest.Builder request(WatchCreateRequest.Builder request) {
        return request.mergeUnknownFields(UnknownFieldSet.newBuilder()
                .addField(
                        FRAGMENT_FIELD,
                        UnknownFieldSet.Field.newBuilder().addVarint(1).build())
                .build());
    }

    /** Returns responses of at most {@code maxBytes}, unless one event is larger. All but the last are marked as fragments. */
    static List<WatchResponse> split(WatchResponse whole, int maxBytes) {
        if (whole.getSerializedSize() <= maxBytes) {
            return List.of(whole);
        }
        List<WatchResponse> fragments = new ArrayList<>();
        WatchResponse.Builder fragment = whole.toBuilder().clearEvents().setFragment(true);
        long bytes = ENVELOPE_BYTES;
        for (Event event : whole.getEventsList()) {
            int eventBytes = CodedOutputStream.computeMessageSize(WatchResponse.EVENTS_FIELD_NUMBER, event);
            if (bytes + eventBytes > maxBytes && fragment.getEventsCount() > 0) {
                fragments.add(fragment.build());
                fragment.clearEvents();
                bytes = ENVELOPE_BYTES;
            }
            fragment.addEvents(event);
            bytes += eventBytes;
        }
        fragments.add(fragment.setFragment(false).build());
        return Collections.unmodifiableList(fragments);
    }
}
