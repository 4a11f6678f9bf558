#pragma once
#include <chrono>
#include <future>
#include <string>
#include <thread>
#include <vector>

#include "common/base/function.h"

namespace lab::load {

/// The threads of clients. A client library may block forever: closing a consumer of librdkafka and
/// destroying any of its clients have no timeout. So every wait here has a deadline, after which
/// the thread is abandoned. Its stack stays intact, with the objects that the library calls back.
class ClientThreads {
  public:
    using Deadline = std::chrono::steady_clock::time_point;

    /// `work` may outlive this object, so it must own everything that it uses.
    void start(std::string name, base::Function<void()> work);
    /// Whether every thread has ended or begun closing by the deadline.
    bool wait_for_work(Deadline) const;
    /// Abandons the threads that are still working, and returns their names.
    std::vector<std::string> abandon_working();
    /// Joins the threads that end by the deadline. Abandons the others, and returns their names.
    /// Call this before destruction.
    std::vector<std::string> join(Deadline);

  private:
    struct Client {
        std::string name;
        std::future<void> worked, ended;
        std::thread thread;
    };

    std::vector<Client> clients_;
};

/// Called on a thread of ClientThreads once its work is done, and only closing its clients remains.
void begin_closing();

}  // namespace lab::load
