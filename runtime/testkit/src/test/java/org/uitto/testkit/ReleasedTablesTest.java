package org.uitto.testkit;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DayOfWeek;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.entity.Indexed;
import org.uitto.entity.Table;
import org.uitto.entity.UniqueKey;

class ReleasedTablesTest {
    @Table
    record Shift(
            @Indexed(then = "hours") DayOfWeek day,
            @UniqueKey(version = 2) long hours) {}

    /** Each edit turns the file into that of an earlier release. */
    @Test
    void demandsAVersionOnlyIfKeysChange(@TempDir Path folder) throws IOException {
        Path file = folder.resolve("released.txt");
        ReleasedValues test = ReleasedValues.in(file).classesOf(Shift.class);
        assertThrows(AssertionError.class, test::check);
        test.check();
        String present = Files.readString(file);

        for (String[] edit : new String[][] {
            {"CONSTANT,NUMBER", "CONSTANT,TEXT", "Set version = 2 in the @Indexed of Shift.day"},
            {" MONDAY ", " MOONDAY ", "Set version = 2 in the @Indexed of Shift.day"},
            {"2 hours:NUMBER", "2 hours:TEXT", "Set version = 3 in the @UniqueKey of Shift.hours"},
            {"Shift Shift", "Shift Shifts", "@Table(\"Shifts\")"},
            {"2 hours:NUMBER", "1 hours:TEXT", "was extended"},
            {" MONDAY ", " ", "was extended"}
        }) {
            Files.writeString(file, present.replace(edit[0], edit[1]));
            String message = assertThrows(AssertionError.class, test::check).toString();
            assertTrue(message.contains(edit[2]), message);
        }
    }
}
