package org.uitto.samples;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Indexed;
import org.uitto.entity.Key;
import org.uitto.entity.Table;
import org.uitto.entity.Unique;
import org.uitto.entity.UniqueKey;
import org.uitto.entity.View;
import org.uitto.entity.records.BlockingRecords;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.entity.records.RecordCommand;
import org.uitto.entity.records.Records;
import org.uitto.kryo.KryoSerializable;

/** An application with the declarations of Uitto 0.8, whose jar lacks the annotations, and so ignores them. */
final class MemberNode {
    static final EntityTypeKey<RecordCommand<Member>> KEY = RecordBehavior.typeKey("Member");
    static final View<Member, Done> BY_CITY =
            View.of(KEY, "by-city", 1, (_, member) -> List.of(View.row(Key.of(member.city()))));
    static final Unique<Member> EMAIL = Unique.of(KEY, "mail", 1, member -> Optional.of(Key.of(member.email())));

    @Table
    record Member(
            @UniqueKey(name = "mail") String email, @Indexed String city) implements KryoSerializable {}

    private MemberNode() {}

    static ActorSystem<Void> start(String settings) {
        return ActorSystem.create(Behaviors.empty(), "uitto", ConfigFactory.load(ConfigFactory.parseString(settings)));
    }

    /** Takes the settings and the id of a new member, prints all members, and runs until its input ends. */
    public static void main(String[] arguments) throws IOException {
        ActorSystem<Void> system = start(arguments[0]);
        try {
            ClusterSharding.get(system)
                    .init(Entity.of(KEY, context -> new RecordBehavior<Member>(context) {})
                            .withViews(BY_CITY)
                            .withUnique(EMAIL));
            BlockingRecords<Member> members = Records.of(system, KEY).blocking();
            members.create(arguments[1], new Member(arguments[1] + "@example.com", "Oulu"));
            System.out.println("members: " + new TreeMap<>(members.all()).keySet());
            System.in.readAllBytes();
        } finally {
            system.terminate();
        }
    }
}
