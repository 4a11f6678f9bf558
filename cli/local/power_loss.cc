#include "cli/local/power_loss.h"

#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <fstream>
#include <map>
#include <random>
#include <sstream>
#include <vector>

namespace cli::local {
namespace {

namespace fs = std::filesystem;

uint64_t inode_of(const fs::path& path) {
    struct stat status {};
    return ::stat(path.c_str(), &status) == 0 ? status.st_ino : 0;
}

/// A change of a directory that may be undone.
struct DirectoryChange {
    enum class Kind : uint8_t { made, renamed, removed };
    uint64_t number = 0;  // in the order of the notes
    Kind kind = Kind::made;
    fs::path path;
    fs::path from;  // the source of a rename
    fs::path kept;  // the link to the previous file at `path`; empty if there was none
};

/// The parsed notes: which data is durable, and which changes can be undone.
class DiskNotes {
  public:
    explicit DiskNotes(const std::string& path) {
        std::ifstream in(path);
        for (std::string line; std::getline(in, line);) parse_line(line);
    }

    uint64_t synced(const fs::path& file) const {
        const auto found = synced_.find(inode_of(file));
        return found == synced_.end() ? 0 : found->second;
    }
    /// In the order in which they were made.
    std::vector<DirectoryChange> changes_below(const std::string& directory) const {
        std::vector<DirectoryChange> out;
        for (const auto& [parent, changes] : entries_)
            for (const DirectoryChange& one : changes)
                if (one.path.string().starts_with(directory + "/")) out.push_back(one);
        std::ranges::sort(out, {}, &DirectoryChange::number);
        return out;
    }

  private:
    void parse_line(const std::string& line) {
        ++number_;
        std::istringstream words(line);
        char kind = 0;
        words >> kind;
        if (kind == 'S' || kind == 'T' || kind == 'D') {
            uint64_t inode = 0, size = 0;
            words >> inode >> size;
            // A sync may finish after one that started later and covered more.
            if (kind == 'S') synced_[inode] = std::max(synced_[inode], size);
            else if (kind == 'T') synced_[inode] = std::min(synced_[inode], size);
            else entries_.erase(directories_[inode]);
        } else if (kind == 'C') {
            uint64_t inode = 0;
            words >> inode >> std::ws;
            synced_[inode] = 0;
            std::string path;
            std::getline(words, path);
            add({.kind = DirectoryChange::Kind::made, .path = path});
        } else if (kind == 'K' || kind == 'R') {
            // Two absolute paths.
            const size_t second = line.find(" /", 3);
            if (second == std::string::npos) return;
            const fs::path from = line.substr(2, second - 2);
            const fs::path to = line.substr(second + 1);
            if (kind == 'K') kept_[to] = from;
            else
                add({.kind = DirectoryChange::Kind::renamed,
                     .path = to,
                     .from = from,
                     .kept = take_kept(to)});
        } else if (kind == 'U') {
            const fs::path path = line.substr(2);
            add({.kind = DirectoryChange::Kind::removed, .path = path, .kept = take_kept(path)});
        }
    }

    fs::path take_kept(const fs::path& path) {
        const auto node = kept_.extract(path);
        return node.empty() ? fs::path() : node.mapped();
    }

    void add(DirectoryChange change) {
        const fs::path parent = change.path.parent_path();
        std::error_code ignored;
        if (!fs::is_directory(parent, ignored)) return;
        change.number = number_;
        directories_[inode_of(parent)] = parent;
        entries_[parent].push_back(std::move(change));
    }

    uint64_t number_ = 0;
    std::map<uint64_t, uint64_t> synced_;       // bytes, by inode
    std::map<uint64_t, fs::path> directories_;  // by inode
    std::map<fs::path, fs::path> kept_;
    std::map<fs::path, std::vector<DirectoryChange>> entries_;  // by directory
};

void undo(const DirectoryChange& change) {
    std::error_code ignored;  // later changes may have removed the file
    const auto restore = [&] {
        if (!change.kept.empty() && !fs::exists(change.path, ignored))
            fs::create_hard_link(change.kept, change.path, ignored);
    };
    if (change.kind == DirectoryChange::Kind::made) {
        fs::remove(change.path, ignored);
    } else if (change.kind == DirectoryChange::Kind::removed) {
        restore();
    } else if (fs::exists(change.path, ignored)) {
        fs::rename(change.path, change.from, ignored);
        restore();
    }
}

base::Status check_exists(const std::string& path) {
    std::error_code error;
    return fs::exists(path, error) ? base::ok() : base::not_found("there is no " + path);
}

/// Truncates and tears a file as a power loss would. Returns the number of bytes cut off.
base::Result<uint64_t> tear(const fs::path& path, uint64_t synced, std::mt19937_64& random) {
    constexpr uint64_t block = 4096;
    const uint64_t size = fs::file_size(path);
    if (size <= synced) return 0;
    const std::array<uint64_t, 3> ends{synced, size, synced + random() % (size - synced + 1)};
    const uint64_t left = ends[random() % ends.size()];
    std::fstream file(path, std::ios::in | std::ios::out | std::ios::binary);
    for (uint64_t begin = synced; begin < left;) {
        const uint64_t end = std::min((begin / block + 1) * block, left);
        if (random() % 4 == 0) {
            const std::string zeros(end - begin, '\0');
            file.seekp(static_cast<std::streamoff>(begin));
            file.write(zeros.data(), static_cast<std::streamsize>(zeros.size()));
        }
        begin = end;
    }
    file.close();
    if (!file) return base::internal("can't write " + path.string());
    fs::resize_file(path, left);
    return size - left;
}

std::vector<fs::path> files_below(const fs::path& directory) {
    std::vector<fs::path> out;
    for (const auto& entry : fs::recursive_directory_iterator(directory))
        if (entry.is_regular_file()) out.push_back(entry.path());
    std::ranges::sort(out);
    return out;
}

}  // namespace

base::Result<PowerLoss> lose_power(const std::string& notes_path, const std::string& directory,
                                   uint64_t seed) {
    // Without the notes nothing would count as synced, and everything would be lost.
    RETURN_IF_ERROR(check_exists(notes_path));
    RETURN_IF_ERROR(check_exists(directory));
    std::mt19937_64 random(seed);
    const DiskNotes notes(notes_path);
    const std::vector<DirectoryChange> changes = notes.changes_below(directory);
    PowerLoss out;
    out.entries = random() % (changes.size() + 1);
    for (size_t i = 0; i < out.entries; ++i) undo(changes[changes.size() - 1 - i]);
    std::error_code ignored;
    fs::remove_all(fs::path(directory) / kept_folder, ignored);
    for (const fs::path& file : files_below(directory)) {
        ASSIGN_OR_RETURN(const uint64_t bytes, tear(file, notes.synced(file), random));
        out.bytes += bytes;
    }
    RETURN_IF_ERROR(note_all_safe(notes_path, directory));
    return out;
}

base::Status note_all_safe(const std::string& notes_path, const std::string& directory) {
    RETURN_IF_ERROR(check_exists(directory));
    std::ofstream out(notes_path, std::ios::app);
    out << "D " << inode_of(directory) << "\n";
    for (const auto& entry : fs::recursive_directory_iterator(directory)) {
        if (entry.is_directory()) out << "D " << inode_of(entry.path()) << "\n";
        else out << "S " << inode_of(entry.path()) << " " << entry.file_size() << "\n";
    }
    out.close();
    return out ? base::ok() : base::internal("can't write " + notes_path);
}

}  // namespace cli::local
