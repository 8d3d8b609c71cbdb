package org.uitto.tools.operations;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

/** Tests which fields of a state a list shows. */
class StatePreviewTest {
    private static String fieldsOf(String rest) {
        return StatePreview.of(("{'id':'u1','sequence_nr':1,'timers':[]," + rest + "}").replace('\'', '"'))
                .toString()
                .replaceAll("\\{\"name\":\"([^\"]*)\",\"text\":\"([^\"]*)\"}", "$1=$2")
                .replaceAll(".*\\[(.*)]}", "$1");
    }

    @Test
    void showsTheFirstFieldsWithoutTheIdAndSecrets() {
        assertEquals(
                "home.city=Oulu,tags=2 items,big=9007199254740993,bio=null",
                fieldsOf(
                        "'state':{'id':'u1','passwordHash':'x','home':{'@class':'H','city':'Oulu'},'tags':[[1],{}],'big':9007199254740993,'bio':null,'a':true,'b':1}"));
    }

    @Test
    void showsUuidsLastAndAScalarStateAnErrorAndTheStartOfALongText() {
        String uuid = "0b9c1d2e-1111-2222-3333-444455556666";
        assertEquals("title=Tea,author=" + uuid, fieldsOf("'state':{'author':'" + uuid + "','title':'Tea'}"));
        assertEquals("state=7", fieldsOf("'state':7"));
        assertEquals("error=" + "x".repeat(60) + "…", fieldsOf("'error':'" + "x".repeat(99) + "'"));
    }
}
