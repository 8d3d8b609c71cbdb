package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.typesafe.config.ConfigUtil;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.entity.records.BlockingRecords;
import org.uitto.entity.records.Records;
import org.uitto.entity.records.Tables;
import org.uitto.reach.internal.PortAllocator;
import org.uitto.replicated.ReplicationException;
import org.uitto.samples.MemberNode.Member;

@Tag("thorough")
@Timeout(300)
class TablesOverOldRecordsTest {
    @Test
    void recordsOfVersionEightAreATableAndCanGoBack(@TempDir Path folder) throws Exception {
        String eighth = ReleasedJar.path(8);
        int port = PortAllocator.next();
        String node = PaymentNode.settings(port)
                + """
                uitto { node = a, members.a = "127.0.0.1:%s", data-directory = %s, entities.shared-log = main }
                """.formatted(
                        port, ConfigUtil.quoteString(folder.resolve("data").toString()));
        String client = PaymentNode.settings(0) + "uitto.contact-points = [\"127.0.0.1:" + port + "\"]";
        Member anna = new Member("anna@example.com", "Oulu");
        run(folder, eighth, node, "anna", "[anna]");

        ActorSystem<Void> system = MemberNode.start(node);
        try {
            Tables.init(system, Member.class);
            BlockingRecords<Member> members = Records.of(system, Member.class).blocking();
            assertEquals(Map.of("anna", anna), members.listBy(Member::city, "Oulu"));
            assertEquals(Optional.of(anna), members.findBy(Member::email, anna.email()));
            assertThrows(ReplicationException.DuplicateKey.class, () -> members.create("other", anna));
            members.create("bert", new Member("bert@example.com", "Kemi"));
            run(folder, eighth, client, "carl", "[anna, bert, carl]");
        } finally {
            system.terminate();
            system.getWhenTerminated().toCompletableFuture().join();
        }

        run(folder, eighth, node, "dora", "[anna, bert, carl, dora]");
    }

    private static void run(Path folder, String jar, String settings, String id, String expected) throws Exception {
        try (ReleasedProcess old = new ReleasedProcess(folder, jar, MemberNode.class, settings, id)) {
            old.awaitOutput("members: " + expected);
            old.stop();
        }
    }
}
