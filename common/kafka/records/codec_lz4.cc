#include <lz4frame.h>

#include <algorithm>
#include <array>

#include "common/base/check.h"
#include "common/kafka/records/codecs.h"

namespace kafka::codecs {
namespace {

struct Lz4Reader {
    LZ4F_dctx* context = nullptr;
    Lz4Reader() { CHECK(!LZ4F_isError(LZ4F_createDecompressionContext(&context, LZ4F_VERSION))); }
    ~Lz4Reader() { LZ4F_freeDecompressionContext(context); }
};

struct Lz4Writer {
    LZ4F_cctx* context = nullptr;
    Lz4Writer() { CHECK(!LZ4F_isError(LZ4F_createCompressionContext(&context, LZ4F_VERSION))); }
    ~Lz4Writer() { LZ4F_freeCompressionContext(context); }
};

}  // namespace

base::Result<Decompressed> unlz4(base::View in, size_t budget) {
    thread_local Lz4Reader reader;
    LZ4F_resetDecompressionContext(reader.context);
    Decompressed out(std::min(budget, std::max<size_t>(in.size() * 3, 64 << 10)));
    while (true) {
        const auto room = out.room();
        std::byte overflow;  // tells a frame that ends exactly at the budget from one that goes on
        const bool full = room.empty();
        size_t wrote = full ? 1 : room.size();
        size_t read = in.size();
        const size_t hint = LZ4F_decompress(reader.context, full ? &overflow : room.data(), &wrote,
                                            in.data(), &read, nullptr);
        if (LZ4F_isError(hint)) return corrupt("lz4");
        if (full && wrote > 0) return too_large();
        if (!full) out.wrote(wrote);
        in = in.subspan(read);
        if (hint == 0) {
            if (in.empty()) return out;
            return corrupt("lz4");  // a batch holds one frame
        }
        if (out.room().empty() && out.grow(budget)) continue;
        if (read == 0 && wrote == 0) return corrupt("lz4");  // cut short
    }
}

/// Java rejects a skippable frame, blocks that refer to earlier ones, and a dictionary's id.
bool java_can_read_lz4(base::View in) {
    constexpr std::array magic{std::byte{0x04}, std::byte{0x22}, std::byte{0x4D}, std::byte{0x18}};
    constexpr std::byte independent_blocks{0x20}, has_dictionary{0x01};
    return in.size() > magic.size() && std::ranges::equal(in.first(magic.size()), magic) &&
           (in[magic.size()] & (independent_blocks | has_dictionary)) == independent_blocks;
}

void lz4(int level, base::View in, base::Bytes& out) {
    thread_local Lz4Writer writer;
    LZ4F_preferences_t how = LZ4F_INIT_PREFERENCES;
    how.frameInfo.blockSizeID = LZ4F_max64KB;
    how.frameInfo.blockMode = LZ4F_blockIndependent;  // all that Kafka's Java reader takes
    // Kafka's default level stands for the fast compressor; others are those of the thorough one.
    how.compressionLevel = level == 9 ? 0 : level;
    how.autoFlush = 1;
    size_t at = out.size();
    out.resize(at + LZ4F_compressFrameBound(in.size(), &how));
    const auto step = [&](size_t outcome) {
        CHECK(!LZ4F_isError(outcome)) << LZ4F_getErrorName(outcome);
        at += outcome;
    };
    const auto left = [&] { return out.size() - at; };
    step(LZ4F_compressBegin(writer.context, out.data() + at, left(), &how));
    step(LZ4F_compressUpdate(writer.context, out.data() + at, left(), in.data(), in.size(),
                             nullptr));
    step(LZ4F_compressEnd(writer.context, out.data() + at, left(), nullptr));
    out.resize(at);
}

}  // namespace kafka::codecs
