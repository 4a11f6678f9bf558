#include "cli/lab/load/client_threads.h"

#include <algorithm>
#include <utility>

namespace lab::load {
namespace {

/// Null once the current thread has begun closing.
thread_local std::promise<void>* current_work = nullptr;

bool is_ready_by(const std::future<void>& future, ClientThreads::Deadline deadline) {
    return future.wait_until(deadline) == std::future_status::ready;
}

void run_client(base::Function<void()> work, std::promise<void> worked, std::promise<void> ended) {
    current_work = &worked;
    work();
    begin_closing();
    work = nullptr;  // it may own clients too
    ended.set_value();
}

}  // namespace

void begin_closing() {
    if (current_work != nullptr) std::exchange(current_work, nullptr)->set_value();
}

void ClientThreads::start(std::string name, base::Function<void()> work) {
    std::promise<void> worked, ended;
    clients_.push_back({std::move(name), worked.get_future(), ended.get_future(), {}});
    clients_.back().thread =
        std::thread(run_client, std::move(work), std::move(worked), std::move(ended));
}

bool ClientThreads::wait_for_work(Deadline deadline) const {
    return std::ranges::all_of(
        clients_, [&](const Client& client) { return is_ready_by(client.worked, deadline); });
}

std::vector<std::string> ClientThreads::abandon_working() {
    std::vector<std::string> abandoned;
    for (Client& client : clients_) {
        if (is_ready_by(client.worked, {})) continue;
        client.thread.detach();
        abandoned.push_back(client.name);
    }
    std::erase_if(clients_, [](const Client& client) { return !client.thread.joinable(); });
    return abandoned;
}

std::vector<std::string> ClientThreads::join(Deadline deadline) {
    std::vector<std::string> abandoned;
    for (Client& client : std::exchange(clients_, {})) {
        if (is_ready_by(client.ended, deadline)) {
            client.thread.join();
            continue;
        }
        client.thread.detach();
        abandoned.push_back(client.name);
    }
    return abandoned;
}

}  // namespace lab::load
