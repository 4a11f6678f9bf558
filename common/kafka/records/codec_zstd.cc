#define ZSTD_STATIC_LINKING_ONLY  // ZSTD_decompressBound
#include <zstd.h>
#include <zstd_errors.h>

#include <algorithm>

#include "common/base/check.h"
#include "common/kafka/records/codecs.h"

namespace kafka::codecs {
namespace {

struct ZstdReader {
    ZSTD_DCtx* context = ZSTD_createDCtx();
    ZstdReader() { CHECK(context != nullptr); }
    ~ZstdReader() { ZSTD_freeDCtx(context); }
};

struct ZstdWriter {
    ZSTD_CCtx* context = ZSTD_createCCtx();
    ZstdWriter() { CHECK(context != nullptr); }
    ~ZstdWriter() { ZSTD_freeCCtx(context); }
};

}  // namespace

base::Result<Decompressed> unzstd(base::View in, size_t budget) {
    if (in.empty()) return corrupt("zstd");
    // In one pass into our own memory, so that no window is allocated, however large a frame asks
    // for. The bound comes from block headers: right for any frame, and close for small ones.
    const unsigned long long bound = ZSTD_decompressBound(in.data(), in.size());
    if (bound == ZSTD_CONTENTSIZE_ERROR) return corrupt("zstd");
    const auto capacity = static_cast<size_t>(std::min<unsigned long long>(bound, budget));
    thread_local ZstdReader reader;
    Decompressed out(capacity);
    const size_t size =
        ZSTD_decompressDCtx(reader.context, out.room().data(),
                            std::min(capacity, out.room().size()), in.data(), in.size());
    if (ZSTD_isError(size)) {
        if (ZSTD_getErrorCode(size) == ZSTD_error_dstSize_tooSmall && bound > budget) {
            return too_large();
        }
        return corrupt("zstd");
    }
    out.wrote(size);
    return out;
}

/// Java decompresses as a stream, with the library's default limit on the window of each frame.
bool java_can_read_zstd(base::View in) {
    while (!in.empty()) {
        ZSTD_frameHeader header{};
        if (ZSTD_getFrameHeader(&header, in.data(), in.size()) != 0) return false;
        if (header.windowSize > uint64_t{1} << ZSTD_WINDOWLOG_LIMIT_DEFAULT) return false;
        const size_t size = ZSTD_findFrameCompressedSize(in.data(), in.size());
        if (ZSTD_isError(size)) return false;
        in = in.subspan(size);
    }
    return true;
}

void zstd(int level, base::View in, base::Bytes& out) {
    thread_local ZstdWriter writer;
    ZSTD_CCtx_reset(writer.context, ZSTD_reset_session_and_parameters);
    CHECK(!ZSTD_isError(ZSTD_CCtx_setParameter(writer.context, ZSTD_c_compressionLevel, level)));
    const size_t before = out.size();
    out.resize(before + ZSTD_compressBound(in.size()));
    const size_t size = ZSTD_compress2(writer.context, out.data() + before, out.size() - before,
                                       in.data(), in.size());
    CHECK(!ZSTD_isError(size)) << ZSTD_getErrorName(size);
    out.resize(before + size);
}

}  // namespace kafka::codecs
