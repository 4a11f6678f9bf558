package moldau;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.NameValidator;
import org.apache.avro.Schema;
import org.apache.avro.SchemaCompatibility;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.Encoder;
import org.apache.avro.io.EncoderFactory;

/** Apache Avro's results for each line of input. test_avro_library.py describes the columns. */
public final class AvroVerdicts {
    private record Parsed(Schema schema, String canonical) {}

    public static void main(String[] arguments) throws IOException {
        var in = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        var out = new PrintWriter(System.out, false, UTF_8);
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            String[] columns = line.split("\t", -1);
            out.println(String.join("\t", results(columns[0], columns[1], columns[2], columns[3])));
        }
        out.flush();
    }

    private static List<String> results(String reference, String oldText, String newText, String json)
            throws IOException {
        Parsed older = parse(reference, oldText);
        Schema schema = older.schema();
        Object datum = new GenericDatumReader<>(schema).read(null, DecoderFactory.get().jsonDecoder(schema, json));
        var binary = new ByteArrayOutputStream();
        write(schema, datum, EncoderFactory.get().binaryEncoder(binary, null));
        var text = new ByteArrayOutputStream();
        write(schema, datum, EncoderFactory.get().jsonEncoder(schema, text));
        // The JSON encoder writes nothing for a value that consists only of records.
        String written = text.size() > 0 ? text.toString(UTF_8) : json.replace(" ", "");
        var results = new ArrayList<>(List.of(HexFormat.of().formatHex(binary.toByteArray()), written,
                older.canonical(), schema.toString()));
        try {
            Parsed newer = parse(reference, newText);
            results.addAll(List.of(newer.canonical(), verdict(newer.schema(), schema), verdict(schema, newer.schema())));
        } catch (AvroRuntimeException | NumberFormatException e) {
            results.addAll(List.of("invalid", "", ""));
        }
        return results;
    }

    @SuppressWarnings("deprecation")
    private static Parsed parse(String reference, String text) {
        var parser = new Schema.Parser(NameValidator.STRICT_VALIDATOR);
        List<Schema> references = reference.isEmpty() ? List.of() : List.of(parser.parse(reference));
        Schema schema = parser.parse(text);
        return new Parsed(schema, schema.toString(references, false));
    }

    private static void write(Schema schema, Object datum, Encoder encoder) throws IOException {
        new GenericDatumWriter<>(schema).write(datum, encoder);
        encoder.flush();
    }

    private static String verdict(Schema reader, Schema writer) {
        try {
            var result = SchemaCompatibility.checkReaderWriterCompatibility(reader, writer).getResult();
            return result.getIncompatibilities().isEmpty() ? "compatible" : "incompatible";
        } catch (AvroRuntimeException e) {
            // A field and its aliases match several fields.
            return "incompatible";
        }
    }
}
