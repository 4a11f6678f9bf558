#include "replication/set_aside/file.h"

#include <array>

#include "absl/strings/str_cat.h"
#include "storage/encoding.h"
#include "storage/scan.h"

namespace replication::set_aside {

namespace {

constexpr uint8_t header_format = 1;
/// The header is prefixed with its size, so that a newer format can change that.
using HeaderSize = uint16_t;

base::Result<Header> parse_header(std::string_view bytes, const std::string& path) {
    const auto corrupt = base::data_loss(path + ": the header is corrupt");
    auto in = storage::Decoder::unseal(bytes);
    if (!in) return corrupt;
    RETURN_IF_ERROR(storage::take_format(*in, header_format, path).status());
    Header out;
    out.complete = in->get<uint8_t>() != 0;
    out.id.topic.hi = in->get<uint64_t>();
    out.id.topic.lo = in->get<uint64_t>();
    out.id.index = in->get<int32_t>();
    out.written_at = in->get<int64_t>();
    out.first = in->get<int64_t>();
    out.end = in->get<int64_t>();
    out.records = in->get<int64_t>();
    out.committed_records = in->get<int64_t>();
    out.topic = in->take_rest();
    if (!in->ok()) return corrupt;
    return out;
}

/// The size of the batch at `position`, which lies wholly within the file.
base::Result<uint32_t> batch_size_at(const io::File& file, uint64_t position) {
    std::array<std::byte, kafka::batch_peek_size> front{};
    ASSIGN_OR_RETURN(const size_t read, file.read_at(position, front));
    const size_t size = kafka::peek_batch(base::View(front).first(read)).size;
    if (size < kafka::batch_header_size || size > file.size() - position)
        return base::data_loss(absl::StrCat(file.path(), ": no record batch at byte ", position));
    return static_cast<uint32_t>(size);
}

}  // namespace

std::string serialize(const Header& header) {
    storage::Encoder body;
    body.put(header_format);
    body.put<uint8_t>(header.complete ? 1 : 0);
    body.put(header.id.topic.hi);
    body.put(header.id.topic.lo);
    body.put(header.id.index);
    body.put(header.written_at);
    body.put(header.first);
    body.put(header.end);
    body.put(header.records);
    body.put(header.committed_records);
    body.put(header.topic);
    const std::string sealed = std::move(body).sealed();
    storage::Encoder out;
    out.put(static_cast<HeaderSize>(sealed.size()));
    out.put(sealed);
    return out.text();
}

std::string directory_of(const std::string& log_dir) { return log_dir + "/set-aside"; }

std::string file_name(const base::TopicPartition& id, base::Offset from, base::Offset end,
                      base::LeaderEpoch last_epoch) {
    return absl::StrCat(id.topic.to_string(), ".", id.index, ".", from, "-", end, ".", last_epoch,
                        std::string(file_suffix));
}

base::Result<std::vector<std::string>> list(io::Disk& disk, const std::string& log_dir,
                                            std::string_view suffix) {
    std::vector<std::string> out;
    const std::string directory = directory_of(log_dir);
    if (!disk.exists(directory)) return out;
    ASSIGN_OR_RETURN(const auto names, disk.list(directory));
    for (const auto& name : names)
        if (name.ends_with(suffix)) out.push_back(absl::StrCat(directory, "/", name));
    return out;
}

std::optional<Owner> owner_of(std::string_view path) {
    const auto name = path.substr(path.rfind('/') + 1);
    const size_t dot = name.find('.');
    const auto topic = base::Uuid::parse(name.substr(0, dot));
    if (!topic) return std::nullopt;
    return Owner{*topic, std::string(name.substr(0, name.find('.', dot + 1)))};
}

base::Result<Reader> Reader::open(io::Disk& disk, const std::string& path) {
    ASSIGN_OR_RETURN(auto file, disk.open(path, io::Open::read_only));
    std::array<std::byte, sizeof(HeaderSize)> size{};
    RETURN_IF_ERROR(file->read_at(0, size).status());
    base::Bytes bytes(base::load_be<HeaderSize>(size.data()));
    ASSIGN_OR_RETURN(const size_t read, file->read_at(size.size(), bytes));
    ASSIGN_OR_RETURN(auto header, parse_header(base::as_text(bytes).substr(0, read), path));
    return Reader(std::move(file), std::move(header), size.size() + read);
}

base::Status Reader::each_batch(const std::function<void(const kafka::BatchView&)>& visit) const {
    base::Status first_error;
    base::Offset reached = header_.first;
    for (uint64_t position = batches_at_; position < file_->size();) {
        ASSIGN_OR_RETURN(const uint32_t size, batch_size_at(*file_, position));
        const auto bytes = storage::read_batch(*file_, position, size);
        position += size;
        first_error.Update(bytes.status());
        if (!bytes.ok()) continue;
        const kafka::BatchView batch(*bytes);
        reached = batch.next_offset();
        visit(batch);
    }
    if (reached < header_.end)
        first_error.Update(base::data_loss(absl::StrCat(file_->path(), ": ends at offset ", reached,
                                                        " instead of ", header_.end)));
    return first_error;
}

}  // namespace replication::set_aside
