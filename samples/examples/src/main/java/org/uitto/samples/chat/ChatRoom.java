package org.uitto.samples.chat;

import org.apache.pekko.actor.typed.ActorRef;

/**
 * One node's view of a room.
 *
 * @param actor the reference to the room's group
 * @param state the state of the local replica
 */
record ChatRoom(Directory.RoomOpened opened, ActorRef<Room.Command> actor, RoomState state) {
    String id() {
        return opened.room();
    }

    ChatRoom with(RoomState next) {
        return new ChatRoom(opened, actor, next);
    }
}
