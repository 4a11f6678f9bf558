package moldau;

import java.util.HashMap;
import java.util.Map;
import java.util.Random;

/** Generates lines of five words, deterministically from a seed. Some words are common, most are rare. */
final class Text {
    private static final int WORDS_PER_LINE = 5;
    private static final int VOCABULARY = 500;
    private final Random random;

    Text(long seed) {
        random = new Random(seed);
    }

    String line() {
        StringBuilder line = new StringBuilder();
        for (int i = 0; i < WORDS_PER_LINE; i++) {
            line.append(i == 0 ? "" : " ").append("w").append(
                (int) (VOCABULARY * Math.pow(random.nextDouble(), 3)));
        }
        return line.toString();
    }

    /** How often each word occurs in the first lines of the text. */
    static Map<String, Long> counts(long seed, int lines) {
        Text text = new Text(seed);
        Map<String, Long> counts = new HashMap<>();
        for (int i = 0; i < lines; i++) {
            for (String word : text.line().split(" ")) {
                counts.merge(word, 1L, Long::sum);
            }
        }
        return counts;
    }
}
