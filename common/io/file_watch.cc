#include "common/io/file_watch.h"

#include <sys/inotify.h>

#include <array>
#include <cerrno>
#include <string>
#include <utility>

#include "common/io/descriptor.h"
#include "common/io/errno_status.h"
#include "common/io/event_loop.h"

namespace io {

struct FileWatch::State : std::enable_shared_from_this<State> {
    State(Shard& shard, int fd, std::string file, base::Function<void()> tell)
        : events(fd), watch(shard.loop()), name(std::move(file)), changed(std::move(tell)) {}

    void wait() {
        watch.when_readable([self = shared_from_this()] {
            if (!self->changed) return;
            self->watch.set_drained();
            if (self->take()) self->changed();
            self->wait();
        });
    }

    /// Whether one of the events is of the file.
    bool take() {
        alignas(inotify_event) std::array<char, 4096> buffer;
        bool found = false;
        for (;;) {
            const ssize_t size = ::read(events.get(), buffer.data(), buffer.size());
            if (size <= 0) return found;
            for (ssize_t at = 0; at < size;) {
                const auto* event = reinterpret_cast<const inotify_event*>(buffer.data() + at);
                // Of an overflow nothing is known but that there were events.
                found |= (event->mask & IN_Q_OVERFLOW) != 0 ||
                         (event->len > 0 && name == static_cast<const char*>(event->name));
                at += static_cast<ssize_t>(sizeof(inotify_event) + event->len);
            }
        }
    }

    const Descriptor events;
    Watch watch;
    const std::string name;
    base::Function<void()> changed;
};

FileWatch::FileWatch(std::shared_ptr<State> state) : state_(std::move(state)) {}

FileWatch::~FileWatch() {
    state_->changed = nullptr;
    state_->watch.stop();
}

base::Result<std::unique_ptr<FileWatch>> FileWatch::start(Shard& shard,
                                                          const std::filesystem::path& file,
                                                          base::Function<void()> changed) {
    const int fd = ::inotify_init1(IN_NONBLOCK | IN_CLOEXEC);
    if (fd < 0) return errno_status(errno, "inotify");
    auto state = std::make_shared<State>(shard, fd, file.filename(), std::move(changed));
    const auto folder = std::filesystem::absolute(file).parent_path();
    if (::inotify_add_watch(fd, folder.c_str(), IN_CLOSE_WRITE | IN_MOVED_TO) < 0)
        return errno_status(errno, folder.string() + ": watch");
    RETURN_IF_ERROR(state->watch.start(fd));
    auto out = std::unique_ptr<FileWatch>(new FileWatch(std::move(state)));
    shard.run([state = out->state_] { state->wait(); });
    return out;
}

}  // namespace io
