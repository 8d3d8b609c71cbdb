package org.uitto.laboratory.simulate.program;

import java.util.Optional;
import org.uitto.laboratory.simulate.program.Program.Feature;
import org.uitto.laboratory.simulate.program.Program.Style;

/** The kinds of change in docs/reference/class-changes.md. A {@link Release} is a set of them. */
enum Edit {
    ADD_FIELD,
    /** A constructor, or a {@code JacksonMigration}, fills the new field from the old one. */
    FILL_FIELD,
    REMOVE_MIGRATION,
    /** A faulty release fills the field without a higher {@code @SchemaVersion}. */
    OMIT_VERSION,
    /** The rollback of a migration needs its {@code @SchemaVersion}. If the field is filled again, that has the next. */
    KEEP_VERSION,
    REMOVE_JDK_FIELD,
    CLASS_TO_RECORD,
    WIDEN_TO_LONG,
    WIDEN_TO_BOXED,
    CHANGE_VIEWS,
    RESTORE_VIEW,
    RENAME_FIELD,
    /** The command class gets another name, and an unused field. */
    CHANGE_COMMAND,
    USE_COMMAND_FIELD,
    /** Classes are identified by their names instead of their ids. */
    REMOVE_IDS,
    REORDER_FIELDS,
    /** A new class of durable messages. */
    ADD_CLASS,
    USE_CLASS,
    ADD_CONSTANT,
    /** The messages of the new class have the new constant. */
    USE_CONSTANT,
    RENAME_CONSTANT,
    /** The nodes also host {@link AddedType}. */
    ADD_TYPE,
    REMOVE_TYPE,
    /** The release cannot read the idle entity. */
    BUG,
    /** A program that logs states does not list a field in {@code @Removed} before it removes it. */
    OMIT_ANNOUNCEMENT,
    /** The settings have {@code uitto.entities.shared-log}. {@link SharedLogRollouts} draws it and its removal. */
    ADD_SHARED_LOG,
    REMOVE_SHARED_LOG,
    /** The procedure has other fields. {@link SharedLogRollouts} draws it, the next edit, and their reversals. */
    CHANGE_PROCEDURE,
    /** One procedure is removed, and another is added. */
    REPLACE_PROCEDURE;

    /** Returns the edit that the previous release must have. */
    Optional<Edit> prerequisite() {
        return switch (this) {
            case FILL_FIELD -> Optional.of(ADD_FIELD);
            case REMOVE_MIGRATION -> Optional.of(FILL_FIELD);
            case WIDEN_TO_BOXED -> Optional.of(WIDEN_TO_LONG);
            case RESTORE_VIEW -> Optional.of(CHANGE_VIEWS);
            case USE_COMMAND_FIELD -> Optional.of(CHANGE_COMMAND);
            case USE_CLASS -> Optional.of(ADD_CLASS);
            case USE_CONSTANT, RENAME_CONSTANT -> Optional.of(ADD_CONSTANT);
            case REMOVE_TYPE -> Optional.of(ADD_TYPE);
            default -> Optional.empty();
        };
    }

    /** Returns whether a correct release of {@code program} can have this edit. */
    boolean suits(Program program) {
        return switch (this) {
            case REMOVE_MIGRATION -> program.style() != Style.DURABLE_STATE; // Its retained events are old states.
            case CHANGE_VIEWS -> program.has(Feature.VIEWS);
            case ADD_CLASS, USE_CONSTANT -> program.has(Feature.MESSAGES);
            case RENAME_FIELD, RENAME_CONSTANT, CHANGE_COMMAND -> !program.has(Feature.JACKSON);
            case REMOVE_IDS -> program.has(Feature.NO_IDS);
            case BUG, OMIT_ANNOUNCEMENT, OMIT_VERSION, KEEP_VERSION, ADD_SHARED_LOG, REMOVE_SHARED_LOG -> false;
            case CHANGE_PROCEDURE, REPLACE_PROCEDURE -> false;
            default -> true;
        };
    }
}
