#include "cli/lab/faults/damage.h"

#include <algorithm>
#include <charconv>
#include <filesystem>
#include <fstream>
#include <functional>
#include <map>

#include "common/base/file.h"
#include "storage/journal/frame.h"

namespace lab {
namespace {

namespace fs = std::filesystem;
using Paths = std::vector<fs::path>;

/// The entries of a folder that match, sorted. The folder may change concurrently.
template <class Predicate>
Paths entries_in(const fs::path& folder, Predicate matches) {
    Paths out;
    std::error_code error;
    for (fs::directory_iterator next(folder, error), end; !error && next != end;
         next.increment(error))
        if (matches(next->path())) out.push_back(next->path());
    std::ranges::sort(out);
    return out;
}

Paths logs_in(const fs::path& folder) {
    return entries_in(folder, [](const fs::path& path) { return path.extension() == ".log"; });
}

Paths partitions_in(const std::string& data_path, const std::string& topic_id) {
    return entries_in(data_path, [&](const fs::path& path) {
        return path.filename().string().starts_with(topic_id + ".");
    });
}

/// Returns 0 if the path is not a file.
uint64_t size_of_file(const fs::path& path) {
    std::error_code error;
    const uint64_t size = fs::file_size(path, error);
    return error ? 0 : size;
}

/// The non-empty segments of each partition that has any.
std::vector<Paths> segments_by_partition(const std::string& data_path,
                                         const std::string& topic_id) {
    std::vector<Paths> out;
    for (const fs::path& partition : partitions_in(data_path, topic_id)) {
        Paths segments = logs_in(partition);
        std::erase_if(segments, [](const fs::path& path) { return size_of_file(path) == 0; });
        if (!segments.empty()) out.push_back(std::move(segments));
    }
    return out;
}

base::Result<std::string> flip_bit_at(const std::string& path, uint64_t position,
                                      std::mt19937_64& random) {
    const auto at = static_cast<std::streamoff>(position);
    const auto bit = static_cast<int>(random() % 8);
    std::fstream file(path, std::ios::binary | std::ios::in | std::ios::out);
    file.seekg(at);
    const int before = file.get();
    file.seekp(at);
    file.put(static_cast<char>(before ^ (1 << bit)));
    file.close();
    if (!file) return base::internal("can't change " + path);
    return "bit " + std::to_string(bit) + " of byte " + std::to_string(at) + " of " + path;
}

base::Status resize_to(const fs::path& path, uint64_t size) {
    std::error_code error;
    fs::resize_file(path, size, error);
    return error ? base::precondition("can't resize " + path.string()) : base::ok();
}

base::Result<std::string> remove_one(const fs::path& path) {
    std::error_code error;
    if (!fs::remove(path, error)) return base::precondition("can't remove " + path.string());
    return "removed " + path.string();
}

base::Result<std::string> damage_tails(const std::vector<Paths>& partitions, bool truncates,
                                       std::mt19937_64& random) {
    constexpr uint64_t tail_bytes = 16'384;
    for (const Paths& segments : partitions) {
        const uint64_t size = size_of_file(segments.back());
        const uint64_t at = size - 1 - random() % std::min(size, tail_bytes);
        RETURN_IF_ERROR(truncates ? resize_to(segments.back(), at)
                                  : flip_bit_at(segments.back(), at, random).status());
    }
    return std::string(truncates ? "truncated" : "flipped a bit in") +
           " the newest segment of each partition";
}

/// Most of a journal is padding or obsolete, so this targets the start of one of the newest frames.
/// Those are the blocks that name the same file as the first block, ordered by frame number.
base::Result<std::string> damage_newest_frame(const std::string& path, std::mt19937_64& random) {
    constexpr size_t newest = 100, frame_start_bytes = 256;
    ASSIGN_OR_RETURN(const std::string text, base::read_file(path));
    const base::View journal = base::as_bytes(text);
    const auto first = storage::journal::peek_header(journal);
    std::map<uint64_t, uint64_t, std::greater<>> positions;  // by the number of the frame
    for (uint64_t at = 0; at < journal.size(); at += storage::journal::block_bytes) {
        const auto head = storage::journal::peek_header(journal.subspan(at));
        if (head && head->file_id == first->file_id) positions.emplace(head->number, at);
    }
    if (positions.empty()) return base::precondition("there is nothing to damage in " + path);
    const auto skipped = static_cast<ptrdiff_t>(random() % std::min(positions.size(), newest));
    const uint64_t frame = std::next(positions.begin(), skipped)->second;
    return flip_bit_at(path, frame + random() % frame_start_bytes, random);
}

base::Result<std::string> zero_file(const std::string& path) {
    const uint64_t size = size_of_file(path);
    RETURN_IF_ERROR(resize_to(path, 0));
    RETURN_IF_ERROR(resize_to(path, size));
    return "zeroed " + path;
}

/// The files that hold data, which excludes the store's lock, identity, options and text log.
Paths store_files(const std::string& data_path) {
    return entries_in(data_path + "/store", [](const fs::path& path) {
        const std::string name = path.filename().string();
        return size_of_file(path) >= 4 && !name.starts_with("LOG") &&
               !name.starts_with("OPTIONS") && name != "IDENTITY";
    });
}

base::Result<std::string> damage_store(const std::string& data_path, std::mt19937_64& random) {
    const Paths files = store_files(data_path);
    if (files.empty()) return base::precondition("there is no store in " + data_path);
    ASSIGN_OR_RETURN(const std::string where, flip_bit(files[random() % files.size()], random));
    return "flipped " + where;
}

/// Removes a file of the store, meta.properties, or an index of that partition.
base::Result<std::string> remove_other_file(const std::string& data_path, const Paths& segments,
                                            std::mt19937_64& random) {
    Paths files = store_files(data_path);
    files.emplace_back(data_path + "/meta.properties");
    const fs::path index =
        fs::path(segments[random() % segments.size()]).replace_extension(".index");
    if (size_of_file(index) > 0) files.push_back(index);
    return remove_one(files[random() % files.size()]);
}

}  // namespace

base::Result<std::string> flip_bit(const std::string& path, std::mt19937_64& random) {
    const uint64_t size = size_of_file(path);
    if (size < 4) return base::precondition("there is nothing to damage in " + path);
    return flip_bit_at(path, random() % (size * 3 / 4), random);
}

std::vector<std::string> closed_segments(const std::string& data_path,
                                         const std::string& topic_id) {
    std::vector<std::string> out;
    for (const fs::path& partition : partitions_in(data_path, topic_id)) {
        const Paths logs = logs_in(partition);
        for (size_t i = 0; i + 1 < logs.size(); ++i) out.push_back(logs[i].string());
    }
    std::ranges::sort(out);
    return out;
}

base::Result<std::string> damage_directory(Damage damage, const std::string& data_path,
                                           const std::string& topic_id, std::mt19937_64& random) {
    const std::vector<Paths> partitions = segments_by_partition(data_path, topic_id);
    if (partitions.empty()) return base::precondition("there are no records in " + data_path);
    const Paths& segments = partitions[random() % partitions.size()];
    const std::string journal = data_path + "/journal";
    switch (damage) {
        case Damage::flip_tail:
        case Damage::truncate_tail:
            return damage_tails(partitions, damage == Damage::truncate_tail, random);
        case Damage::flip_store:
            return damage_store(data_path, random);
        case Damage::remove_segment:
            // A missing newest segment is the hardest to detect.
            return remove_one(random() % 2 == 0 ? segments.back()
                                                : segments[random() % segments.size()]);
        case Damage::remove_file:
            return remove_other_file(data_path, segments, random);
        case Damage::flip_journal:
        case Damage::zero_journal:
        case Damage::remove_journal:
            break;
    }
    if (size_of_file(journal) == 0) {
        ASSIGN_OR_RETURN(const std::string done,
                         damage_tails(partitions, damage != Damage::flip_journal, random));
        return "it has no journal; " + done;
    }
    if (damage == Damage::zero_journal) return zero_file(journal);
    if (damage == Damage::remove_journal) return remove_one(journal);
    ASSIGN_OR_RETURN(const std::string where, damage_newest_frame(journal, random));
    return "flipped " + where;
}

base::Result<std::string> newest_metadata_log(const std::string& data_path) {
    constexpr uint64_t min_bytes = 4096;
    std::map<uint64_t, std::string> by_number;
    for (const std::filesystem::path& path : logs_in(data_path + "/store")) {
        const std::string digits = path.stem().string();
        uint64_t number = 0;
        const auto [stop, parse_error] =
            std::from_chars(digits.data(), digits.data() + digits.size(), number);
        if (parse_error == std::errc{} && size_of_file(path) >= min_bytes)
            by_number[number] = path.string();
    }
    if (by_number.empty()) return base::not_found("no log of metadata is in " + data_path);
    return by_number.rbegin()->second;
}

}  // namespace lab
