package org.uitto.samples.chat;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The pending output for one browser. Updates are built on demand from the current state, so only replies queue up for
 * a slow browser, and the caller limits those. Not thread-safe.
 */
final class PendingBrowserUpdates {
    /** The number of chat messages sent in one block. */
    static final int BLOCK = 50;

    /** A browser that has missed more messages than this restarts from the last block. */
    private static final int CATCH_UP = 500;

    private final ArrayDeque<ObjectNode> replies = new ArrayDeque<>();
    private final Map<String, ChatRoom> rooms = new LinkedHashMap<>();
    private final Map<String, ObjectNode> leaders = new LinkedHashMap<>();
    private final Map<String, Long> announcedSequences = new LinkedHashMap<>();
    private Optional<ObjectNode> present = Optional.empty();
    private boolean ticked;

    // The room being viewed.
    private String session = "";
    private String room = "";
    private long sentUpTo;
    private boolean resets;

    /** Creates an empty message of the given type. */
    static ObjectNode message(String type) {
        return JsonNodeFactory.instance.objectNode().put("t", type);
    }

    void addReply(ObjectNode addReply) {
        replies.add(addReply);
    }

    int replies() {
        return replies.size();
    }

    /** Marks the messages of session {@code by} as the browser's own from now on, if it is viewing room {@code in}. */
    void setSession(String in, String by) {
        if (in.equals(room)) {
            session = by;
        }
    }

    Optional<ChatRoom> room(String id) {
        return Optional.ofNullable(rooms.get(id));
    }

    void updateRoom(ChatRoom changed) {
        rooms.put(changed.id(), changed);
    }

    void updateLeader(String of, Optional<String> leader, long term) {
        leaders.put(
                of,
                message("leader")
                        .put("room", of)
                        .put("leader", leader.orElse(null))
                        .put("term", term));
    }

    void updatePresence(String in, List<String> names) {
        if (in.equals(room)) {
            ObjectNode update = message("present").put("room", in);
            names.forEach(update.putArray("names")::add);
            present = Optional.of(update);
        }
    }

    void tick() {
        ticked = true;
    }

    /**
     * Switches the browser to room {@code next}. If it has seen more of the room than this node, it keeps its messages
     * until the node catches up, or until {@link #endsAt} shows that they came from a different room.
     *
     * @param after the sequence number of its last message; negative if it has none
     * @param by the session that it uses to post in that room
     */
    void viewRoom(ChatRoom next, long after, String by) {
        room = next.id();
        session = by;
        present = Optional.empty();
        sentUpTo = after;
        resets = false;
        if (after < next.state().firstSequence() - 1 || after < next.state().lastSequence() - CATCH_UP) {
            reset(next);
        }
    }

    private void reset(ChatRoom viewed) {
        resets = true;
        sentUpTo = Math.max(0, viewed.state().lastSequence() - BLOCK);
    }

    /** Returns the viewed room if the browser has seen more of it than this node. */
    Optional<ChatRoom> roomAheadOfNode() {
        return room(room).filter(viewed -> viewed.state().lastSequence() < sentUpTo);
    }

    /**
     * Records that the room's last sequence number was {@code last} after the browser opened it. A browser that has
     * seen more got its messages from another cluster at this address, and restarts.
     */
    void endsAt(String in, long last) {
        if (in.equals(room) && last < sentUpTo) {
            roomAheadOfNode().ifPresent(this::reset);
        }
    }

    /** Returns the next message to send, if any. */
    Optional<ObjectNode> next() {
        if (!replies.isEmpty()) {
            return Optional.of(replies.remove());
        }
        return roomsUpdate()
                .or(this::leaderUpdate)
                .or(this::messages)
                .or(this::presence)
                .or(this::tickUpdate);
    }

    /** Builds the list of room titles and last sequence numbers, from which the browser finds unread messages. */
    private Optional<ObjectNode> roomsUpdate() {
        boolean same = rooms.values().stream()
                .allMatch(
                        known -> Long.valueOf(known.state().lastSequence()).equals(announcedSequences.get(known.id())));
        if (same) {
            return Optional.empty();
        }
        ObjectNode json = message("rooms");
        ArrayNode list = json.putArray("rooms");
        rooms.values().forEach(known -> {
            announcedSequences.put(known.id(), known.state().lastSequence());
            list.addObject()
                    .put("id", known.id())
                    .put("title", known.opened().title())
                    .put("last", known.state().lastSequence());
        });
        return Optional.of(json);
    }

    private Optional<ObjectNode> leaderUpdate() {
        Iterator<ObjectNode> json = leaders.values().iterator();
        if (!json.hasNext()) {
            return Optional.empty();
        }
        ObjectNode first = json.next();
        json.remove();
        return Optional.of(first);
    }

    private Optional<ObjectNode> messages() {
        ChatRoom viewed = rooms.get(room);
        if (viewed == null || (viewed.state().lastSequence() <= sentUpTo && !resets)) {
            return Optional.empty();
        }
        List<RoomState.Message> block = viewed.state().from(sentUpTo + 1, BLOCK);
        ObjectNode json = history(viewed, block).put("begins", resets);
        resets = false;
        sentUpTo = block.isEmpty()
                ? viewed.state().lastSequence()
                : block.getLast().sequence();
        return Optional.of(json);
    }

    /** Builds a block of messages, with a flag for whether older ones exist. */
    ObjectNode history(ChatRoom of, List<RoomState.Message> block) {
        ObjectNode json = message("messages").put("room", of.id());
        json.put(
                "older",
                !block.isEmpty() && block.getFirst().sequence() > of.state().firstSequence());
        ArrayNode list = json.putArray("list");
        block.forEach(message -> list.addObject()
                .put("seq", message.sequence())
                .put("at", message.atMillis())
                .put("who", message.author())
                .put("text", message.text())
                .put("mine", message.session().equals(session) ? message.number() : 0));
        return json;
    }

    private Optional<ObjectNode> presence() {
        Optional<ObjectNode> json = present;
        present = Optional.empty();
        return json;
    }

    private Optional<ObjectNode> tickUpdate() {
        if (!ticked) {
            return Optional.empty();
        }
        ticked = false;
        return Optional.of(message("tick"));
    }
}
