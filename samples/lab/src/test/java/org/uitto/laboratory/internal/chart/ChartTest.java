package org.uitto.laboratory.internal.chart;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.StringReader;
import java.util.List;
import java.util.Map;
import java.util.stream.DoubleStream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Document;
import org.xml.sax.InputSource;

class ChartTest {
    @Test
    void scalesEndAtRoundNumbers() {
        assertEquals(1, Axis.niceAbove(1));
        assertEquals(40, Axis.niceAbove(21));
        assertEquals(200, Axis.niceAbove(101));
        assertEquals(1000, Axis.niceAbove(999));
    }

    @Test
    void aLogarithmicAxisEnclosesItsPositiveValues() {
        Axis axis = Axis.enclosing(DoubleStream.of(0, 0.7, 4));

        assertEquals(List.of(0.1, 1.0, 10.0), axis.ticks());
        assertEquals(0.5, axis.share(1), 1e-9);
        assertEquals(0, axis.share(0));
    }

    @Test
    void writesAWellFormedFile() throws Exception {
        Chart chart = new Chart(Axis.linear(10, 5), 100, Chart::number);
        chart.lines(
                "a & b",
                100,
                Axis.upTo(4),
                Map.of("<c>", List.of(new Chart.Point(0, 0, ""), new Chart.Point(10, 4, "<d>"))));

        Document svg = DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(new InputSource(new StringReader(chart.document())));

        assertEquals("<d>", svg.getElementsByTagName("title").item(0).getTextContent());
        assertTrue(chart.document().contains("118.0,160.0 218.0,60.0"), chart::document);
    }
}
