package org.uitto.laboratory.workload;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import org.pcollections.PVector;
import org.pcollections.TreePVector;
import org.uitto.kryo.KryoLimits;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.Immutable;

/**
 * The state of {@link LargeStore}: an immutable list of byte arrays. Each version shares all but a few nodes with the
 * previous one.
 */
@Immutable
public final class BlobList implements KryoSerializable {
    static final BlobList NONE = new BlobList(TreePVector.empty(), 0);

    private final PVector<byte[]> blobs;
    private final long byteCount;

    private BlobList(PVector<byte[]> blobs, long byteCount) {
        this.blobs = blobs;
        this.byteCount = byteCount;
    }

    int count() {
        return blobs.size();
    }

    long byteCount() {
        return byteCount;
    }

    BlobList with(int index, byte[] bytes) {
        return index == blobs.size()
                ? new BlobList(blobs.plus(bytes), byteCount + bytes.length)
                : new BlobList(blobs.with(index, bytes), byteCount + bytes.length - blobs.get(index).length);
    }

    @Override
    public String toString() {
        return count() + " shelves, " + byteCount + " bytes";
    }

    /** Writes the number of blobs, then the length and bytes of each. */
    void write(Output output, KryoLimits limits) {
        limits.writeCount(output, count());
        for (byte[] bytes : blobs) {
            limits.writeCount(output, bytes.length);
            output.writeBytes(bytes);
        }
    }

    static BlobList read(Input input, KryoLimits limits) {
        int count = limits.readCount(input, 1);
        BlobList state = NONE;
        for (int i = 0; i < count; i++) {
            state = state.with(i, input.readBytes(limits.readLength(input)));
        }
        return state;
    }
}
