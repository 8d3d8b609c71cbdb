package org.uitto.entity.transactions;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.uitto.entity.EntityCommand;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.ShardingEnvelope;
import org.uitto.entity.Unique;
import org.uitto.entity.ViewPage;
import org.uitto.entity.ViewQuery;
import org.uitto.entity.ViewRow;
import org.uitto.entity.internal.live.ReadSet;
import org.uitto.entity.records.RecordCommand;

/**
 * Notes what a run of a live query reads. A method that passes a read to the source must add everything that could
 * change its result; {@link ReadSet#addWholeType} is always enough. Not thread-safe.
 */
class RecordedReads implements Reads {
    private final Reads source;
    private final Map<String, ReadSet> byType;

    /** @param byType receives the read sets, by the name of their type */
    RecordedReads(Reads source, Map<String, ReadSet> byType) {
        this.source = source;
        this.byType = byType;
    }

    private ReadSet of(EntityTypeKey<?> type) {
        return byType.computeIfAbsent(type.name(), _ -> new ReadSet());
    }

    @Override
    public Object read(EntityTypeKey<?> type, EntityCommand<?> command) {
        of(type).addEntity(((ShardingEnvelope<?>) command).entityId());
        return source.read(type, command);
    }

    @Override
    public RecordCommand.Current<?> get(EntityTypeKey<?> type, String id) {
        of(type).addEntity(id);
        return source.get(type, id);
    }

    @Override
    public List<RecordCommand.Current<?>> getSelected(EntityTypeKey<?> type, List<String> ids) {
        ids.forEach(of(type)::addEntity);
        return source.getSelected(type, ids);
    }

    @Override
    public <Value> List<ViewRow<Value>> rows(ViewQuery<Value> query, OptionalInt limit) {
        ReadSet reads = of(query.view().typeKey());
        List<ViewRow<Value>> rows = source.rows(query, limit);
        rows.forEach(row -> reads.addEntity(row.entityId()));
        boolean isCut = rows.size() == limit.orElse(-1);
        reads.addRange(
                query.view(), query.rangeInTransaction(), isCut ? rows.getLast().key() : null);
        return rows;
    }

    /** The cursor of a page also depends on the row that follows it. */
    @Override
    public <Value> ViewPage<Value> page(PageRequest<Value> request) {
        ReadSet reads = of(request.query.view().typeKey());
        ViewPage<Value> page = source.page(request);
        List<ViewRow<Value>> following = page.next().isEmpty()
                ? List.of()
                : source.page(new PageRequest<>(request.query, 1, page.next())).rows();
        reads.addRange(
                request.query.view(),
                request.rest(),
                following.isEmpty() ? null : following.getFirst().key());
        reads.addReplacedRows();
        return page;
    }

    @Override
    public long count(ViewQuery<?> query) {
        ReadSet reads = of(query.view().typeKey());
        reads.addRange(query.view(), query.rangeInTransaction(), null);
        reads.addReplacedRows();
        return source.count(query);
    }

    @Override
    public List<String> entityIds(EntityTypeKey<?> type) {
        of(type).addWholeType();
        return source.entityIds(type);
    }

    @Override
    public Optional<String> lookup(Unique<?> unique, Key key) {
        ReadSet reads = of(unique.typeKey());
        reads.addConstraints();
        Optional<String> owner = source.lookup(unique, key);
        owner.ifPresentOrElse(reads::addEntity, reads::addWholeType); // Any entity could take a free key.
        return owner;
    }

    /** The result of the source would bypass this class, so each source of a live query ends the run here. */
    @Override
    public HeldReads held(EntityTypeKey<?> type, WriteSteps writes) {
        var _ = source.held(type, writes);
        throw new IllegalStateException("A live query would miss the changes of " + type.name());
    }

    @Override
    public void onRepeatedRead() {
        source.onRepeatedRead();
    }
}
