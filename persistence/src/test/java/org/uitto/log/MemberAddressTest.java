package org.uitto.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests equivalent spellings of a member's address, and address changes. */
class MemberAddressTest {
    private static final NodeId A = new NodeId("a");
    private static final NodeId B = new NodeId("b");

    @ParameterizedTest
    @CsvSource({
        "db1.example.com:7351, DB1.Example.com:7351",
        "db1.example.com:7351, db1.example.com.:7351",
        "127.0.0.1:7351, localhost:7351",
        "127.0.0.1:7351, 127.0.0.1:07351",
        "127.0.0.1:7351, 127.000.0.01:7351",
        "[::1]:7351, localhost:7351",
        "[2001:db8::1]:7351, [2001:0DB8:0:0::0001]:7351"
    })
    void equivalentAddressesMatch(String contact, String other) {
        assertTrue(Member.at(contact).isAt(other));
        assertTrue(Member.at(other).isAt(contact));
    }

    @ParameterizedTest
    @CsvSource({
        "db1.example.com:7351, db2.example.com:7351",
        "db1:7351, db1:7352",
        "10.0.0.1:7351, 10.0.0.10:7351",
        "10.0.0.1:7351, 1.0.0.1:7351",
        "nowhere, elsewhere"
    })
    void differentAddressesDoNotMatch(String contact, String other) {
        assertFalse(Member.at(contact).isAt(other));
        assertFalse(Member.UNKNOWN.isAt(other));
    }

    @Test
    void replacingAMemberByItselfChangesItsAddress() {
        Configuration present = new Configuration(
                new java.util.TreeSet<>(Set.of(A, B)),
                new java.util.TreeSet<>(),
                new java.util.TreeSet<>(),
                new java.util.TreeMap<>(java.util.Map.of(A, Member.at("10.0.0.1:7351"), B, Member.at("10.0.0.2:7351"))),
                ProtocolVersion.FIRST);
        MembershipChange moved = MembershipChange.NONE.replacing(A, A, Member.at("10.0.0.9:7351"));

        assertFalse(moved.isFulfilledBy(present));
        Configuration next = moved.begunFrom(present);

        assertEquals(List.of(A, B), List.copyOf(next.voters()));
        assertEquals(Set.of(), next.target());
        assertEquals(Optional.of("10.0.0.9:7351"), next.contactOf(A));
        assertTrue(moved.isFulfilledBy(next));
    }
}
