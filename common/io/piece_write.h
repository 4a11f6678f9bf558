#pragma once
#include <utility>
#include <vector>

#include "common/io/socket.h"

namespace io {

inline uint64_t size_of(const Piece& piece) {
    const auto* memory = std::get_if<base::Slice>(&piece);
    return memory ? memory->size() : std::get<FileRange>(piece).size;
}

/// The pieces of one write, and its progress.
class PieceWrite {
  public:
    PieceWrite(std::vector<Piece> pieces, base::Function<void(base::Status)> done)
        : pieces_(std::move(pieces)), done_(std::move(done)) {
        skip_sent();
    }

    bool finished() const { return next_ == pieces_.size(); }
    base::Function<void(base::Status)> take_done() { return std::move(done_); }

  protected:
    static base::Status truncated_error(const FileRange& range) {
        return base::data_loss(range.file->path() + ": shorter than the part to send");
    }
    /// Skips and releases the pieces that are fully sent.
    void skip_sent() {
        while (!finished() && sent_ == size_of(pieces_[next_])) {
            pieces_[next_++] = base::Slice();
            sent_ = 0;
        }
    }

    std::vector<Piece> pieces_;
    size_t next_ = 0;
    uint64_t sent_ = 0;  // bytes of pieces_[next_]

  private:
    base::Function<void(base::Status)> done_;
};

}  // namespace io
