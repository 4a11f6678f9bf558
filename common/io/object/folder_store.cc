#include "common/io/object/folder_store.h"

#include <filesystem>
#include <set>
#include <utility>

#include "absl/random/random.h"
#include "absl/strings/str_cat.h"
#include "common/io/posix_disk.h"

namespace io::object {

namespace {

namespace fs = std::filesystem;

base::Status as_unavailable(const base::Status& status) {
    return status.ok() || absl::IsAlreadyExists(status) ? status
                                                        : base::unavailable(base::message(status));
}

base::Status status_of(const std::error_code& error, const fs::path& path) {
    if (!error) return base::ok();
    const std::string why = path.string() + ": " + error.message();
    return error == std::errc::file_exists ? base::already_exists(why) : base::unavailable(why);
}

class FolderStore final : public Store {
  public:
    FolderStore(std::string root, Shards& threads) : root_(std::move(root)), threads_(threads) {}

    void put(const std::string& key, base::Bytes body, Put how, Done<base::Status> done) override {
        run([this, key, body = std::move(body), how] { return write(key, body, how); },
            std::move(done));
    }
    void get(const std::string& key, std::optional<Range> range,
             Done<base::Result<base::Bytes>> done) override {
        run([this, key, range] { return read(key, range); }, std::move(done));
    }
    void list(const std::string& prefix, Done<base::Result<Keys>> done) override {
        run([this, prefix] { return first_keys(prefix, "", SIZE_MAX); }, std::move(done));
    }
    void list_page(const std::string& prefix, const std::string& after,
                   Done<base::Result<Keys>> done) override {
        run([this, prefix, after] { return first_keys(prefix, after, max_page_keys); },
            std::move(done));
    }
    void remove(const std::string& key, Done<base::Status> done) override {
        run([this, key] { return unlink(key); }, std::move(done));
    }

  private:
    template <class Work, class T>
    void run(Work work, Done<T> done) {
        threads_.block([this, work = std::move(work), done = std::move(done)]() mutable {
            // Checked afterwards too, or objects would seem to be missing if it goes meanwhile.
            if (const auto before = check_root(); !before.ok()) return done(before);
            T result = work();
            if (const auto after = check_root(); !after.ok()) return done(after);
            done(std::move(result));
        });
    }

    base::Status check_root() const {
        if (std::error_code error; fs::is_directory(root_, error)) return base::ok();
        return base::unavailable(root_.string() + " is not a folder: create or mount it");
    }

    /// Never the root itself.
    base::Status create_folders(const fs::path& key) const {
        fs::path path = root_;
        std::error_code error;
        for (const fs::path& name : key.parent_path())
            if (fs::create_directory(path /= name, error); error) return status_of(error, path);
        return base::ok();
    }

    base::Status write(const std::string& key, base::View body, Put how) const {
        const fs::path path = root_ / key;
        absl::BitGen random;
        const fs::path temporary = absl::StrCat(path.string(), ".", absl::Hex(random()), ".tmp");
        base::Status status = create_folders(key);
        if (status.ok()) status = write_synced(temporary, body);
        std::error_code error;
        if (status.ok()) {
            if (how == Put::always) fs::rename(temporary, path, error);
            else fs::create_hard_link(temporary, path, error);
            status = status_of(error, path);
        }
        fs::remove(temporary, error);
        return as_unavailable(status.ok() ? sync_folders(key) : status);
    }

    base::Status write_synced(const fs::path& path, base::View body) const {
        ASSIGN_OR_RETURN(const auto file, disk_->open(path, Open::create_new));
        RETURN_IF_ERROR(file->append({&body, 1}));
        return file->sync();
    }

    /// Another process may have created them, and not synced them yet.
    base::Status sync_folders(fs::path key) const {
        while (!key.empty()) {
            key = key.parent_path();
            RETURN_IF_ERROR(disk_->sync_directory(root_ / key));
        }
        return base::ok();
    }

    base::Result<base::Bytes> read(const std::string& key, std::optional<Range> range) const {
        const fs::path path = root_ / key;
        const auto file = disk_->open(path, Open::read_only);
        if (absl::IsNotFound(file.status())) return base::not_found(path.string() + " is missing");
        if (!file.ok()) return as_unavailable(file.status());
        if (!range && (*file)->size() > max_whole_object_bytes)
            return base::data_loss(path.string() + " is too large");
        const Range wanted = range.value_or(Range{0, (*file)->size()});
        base::Bytes bytes(wanted.size);
        const auto count = (*file)->read_at(wanted.position, bytes);
        if (!count.ok()) return as_unavailable(count.status());
        if (*count < wanted.size) return base::data_loss(path.string() + " is truncated");
        return bytes;
    }

    base::Result<Keys> first_keys(const std::string& prefix, const std::string& after,
                                  size_t max_keys) const {
        const fs::path folder = root_ / fs::path(prefix).parent_path();
        std::set<std::string> keys;
        std::error_code error;
        fs::recursive_directory_iterator entry(folder, error);
        if (error == std::errc::no_such_file_or_directory) return Keys();
        for (; !error && entry != fs::recursive_directory_iterator(); entry.increment(error)) {
            std::string key = entry->path().lexically_relative(root_);
            if (std::error_code gone;
                key.starts_with(prefix) && key > after && entry->is_regular_file(gone))
                keys.insert(std::move(key));
            if (keys.size() > max_keys) keys.erase(std::prev(keys.end()));
        }
        RETURN_IF_ERROR(status_of(error, folder));
        return Keys(keys.begin(), keys.end());
    }

    /// Also removes the folders that become empty. A write that loses its folder to this fails.
    base::Status unlink(const fs::path& key) const {
        std::error_code error;
        fs::remove(root_ / key, error);
        RETURN_IF_ERROR(status_of(error, root_ / key));
        fs::path folder = key.parent_path();
        while (!folder.empty() && fs::remove(root_ / folder, error)) folder = folder.parent_path();
        return base::ok();
    }

    const fs::path root_;
    Shards& threads_;
    const std::unique_ptr<Disk> disk_ = posix_disk();
};

}  // namespace

std::unique_ptr<Store> folder_store(std::string root, Shards& threads) {
    return std::make_unique<FolderStore>(std::move(root), threads);
}

}  // namespace io::object
