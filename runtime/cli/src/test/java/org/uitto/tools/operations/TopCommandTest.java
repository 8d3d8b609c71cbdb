package org.uitto.tools.operations;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.uitto.tools.commandline.ExitCode;

/** The keyboard input and the exit code of {@code top}. */
class TopCommandTest {
    @Test
    void leavesInputAfterQToTheShell() throws Exception {
        InputStream typed = new ByteArrayInputStream("nsqls\n".getBytes(StandardCharsets.US_ASCII));
        List<Integer> pressed = new ArrayList<>();

        TopCommand.read(typed::read, pressed::add);

        assertEquals(List.of((int) 'n', (int) 's', (int) 'q'), pressed);
        assertEquals("ls\n", new String(typed.readAllBytes(), StandardCharsets.US_ASCII));
    }

    @Test
    void quittingBeforeTheFirstReplyIsAFailure() {
        assertEquals(ExitCode.FAILED, TopCommand.exitCode(Optional.empty()));
    }
}
