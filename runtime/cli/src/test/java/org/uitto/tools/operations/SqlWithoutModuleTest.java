package org.uitto.tools.operations;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;
import org.uitto.tools.cli.OperatorCommand;
import org.uitto.tools.commandline.ExitCode;

/** This module's class path lacks {@code uitto-sql}, as {@code uitto-cli.jar} does. */
class SqlWithoutModuleTest {
    @Test
    void namesTheJarThatIsNeeded() {
        StringWriter err = new StringWriter();

        int exitCode = new OperatorCommand()
                .parser("sql")
                .setErr(new PrintWriter(err, true))
                .execute("sql", "select 1");

        assertEquals(ExitCode.REFUSED, exitCode);
        assertTrue(err.toString().contains("uitto-sql.jar"), err::toString);
    }
}
