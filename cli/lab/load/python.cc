#include "cli/lab/load/python.h"

#include <chrono>
#include <cstdio>
#include <fstream>
#include <map>
#include <optional>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "cli/lab/load/line_process.h"
#include "common/base/check.h"

namespace lab::load {
namespace {

using Words = std::vector<std::string>;

constexpr std::chrono::milliseconds python_read_interval{100};

std::string python_log_path(const Options& options) { return options.history + ".python.log"; }

/// The last line of a traceback is the exception.
std::string last_python_log_line(const Options& options) {
    std::ifstream log(python_log_path(options));
    std::string last;
    for (std::string line; std::getline(log, line);)
        if (!line.empty()) last = line;
    return last;
}

Words python_command() { return {"/usr/bin/env", "python3", "-m", "moldau.lab"}; }

int64_t number_at(const Words& words, size_t index) {
    int64_t number = 0;
    CHECK(absl::SimpleAtoi(words.at(index), &number)) << words.at(index);
    return number;
}

std::string hex_word(const base::Bytes& bytes) {
    return bytes.empty() ? "-" : absl::BytesToHexString(std::string(base::as_text(bytes)));
}

std::optional<base::Bytes> from_hex_word(const std::string& word) {
    if (word == "-") return std::nullopt;
    const std::string text = absl::HexStringToBytes(word);
    const base::View bytes = base::as_bytes(text);
    return base::Bytes(bytes.begin(), bytes.end());
}

/// One process of the load, with a producer or a consumer.
class PythonClient {
  public:
    PythonClient(Shared& shared, const std::string& role)
        : shared_(shared), child_(command(shared, role), python_log_path(shared.options)) {
        request("start");  // so that the interpreter's startup does not count as an outage
    }
    ~PythonClient() { request("close"); }
    PythonClient(const PythonClient&) = delete;

    bool has_failed() const { return failed_; }
    void write(const std::string& line) {
        if (!failed_) child_.write(line);
    }

    std::optional<Words> read(std::chrono::milliseconds timeout) {
        if (failed_) {
            std::this_thread::sleep_for(timeout);
            return std::nullopt;
        }
        if (const auto line = child_.read(timeout)) return Words(absl::StrSplit(*line, ' '));
        if (!child_.is_open()) fail("has exited: " + last_python_log_line(shared_.options));
        return std::nullopt;
    }

    /// The lines of the response; only those so far if the process fails.
    std::vector<Words> request(const std::string& line) {
        write(line);
        std::vector<Words> response;
        for (const auto until = shared_.deadline(); !shared_.is_over(until);) {
            auto words = read(python_read_interval);
            if (failed_ || (words && words->front() == "end")) return response;
            if (words) response.push_back(*std::move(words));
        }
        fail("has not responded to `" + line + "`");
        return response;
    }

  private:
    static Words command(const Shared& shared, const std::string& role) {
        const GrpcAccess access = shared.options.native.value_or(GrpcAccess{});
        Words out = python_command();
        out.insert(out.end(),
                   {role, access.brokers, access.trusted, access.identity,
                    shared.options.group("group"), absl::StrJoin(shared.options.topics, ",")});
        for (const Partition& p : shared.partitions)
            out.push_back(absl::StrCat(p.topic, ":", p.number));
        return out;
    }

    void fail(const std::string& reason) {
        if (std::exchange(failed_, true) || shared_.given_up) return;
        ++shared_.stuck;
        std::fprintf(stderr, "a Python client %s\n", reason.c_str());
    }

    Shared& shared_;
    LineProcess child_;
    bool failed_ = false;
};

class PythonSender final : public Sender {
  public:
    PythonSender(Shared& shared, uint32_t process, Counts& counts, uint64_t& counter)
        : Sender(shared, process, counts, counter), client_(shared, "producer") {}
    ~PythonSender() override {
        for (const Words& words : client_.request("flush")) complete(words);
        for (const auto& [id, ticket] : tickets_) finish_send(ticket, Phase::info, -1, 0);
    }

    void poll(int wait_ms) override {
        for (std::chrono::milliseconds timeout{wait_ms}; const auto words = client_.read(timeout);
             timeout = {})
            complete(*words);
    }

  private:
    void produce(Ticket* ticket, const Partition&, base::Bytes key, base::Bytes value) override {
        tickets_[ticket->counter] = ticket;
        client_.write(absl::StrCat("send ", ticket->counter, " ", ticket->partition, " ",
                                   hex_word(key), " ", hex_word(value)));
    }

    void complete(const Words& words) {
        const auto entry = tickets_.extract(static_cast<uint64_t>(number_at(words, 1)));
        CHECK(!entry.empty()) << "a record is reported once";
        if (words.front() == "acknowledged")
            return finish_send(entry.mapped(), Phase::ok, number_at(words, 2), 0);
        finish_send(entry.mapped(), words.front() == "refused" ? Phase::fail : Phase::info, -1,
                    static_cast<int>(number_at(words, 2)));
    }

    PythonClient client_;
    std::map<uint64_t, Ticket*> tickets_;  // without a report, by counter
};

/// A consumer with or without a group.
class PythonConsumer final : public Reader, public Member {
  public:
    PythonConsumer(Shared& shared, uint32_t process, const std::string& role)
        : shared_(shared), process_(process), client_(shared, role) {}

    void step() override {
        positions_.clear();
        for (const Words& words : client_.request("poll")) {
            const auto partition = static_cast<uint32_t>(number_at(words, 1));
            const int64_t offset = number_at(words, 2);
            if (words.front() == "position") positions_[partition] = offset;
            else if (words.front() == "record") record_polled(partition, offset, words);
            else
                shared_.history.add({.op = Op::assign,
                                     .process = process_,
                                     .partition = partition,
                                     .offset = offset});
        }
    }

    int64_t position(uint32_t partition) const override {
        const auto found = positions_.find(partition);
        return found == positions_.end() ? 0 : found->second;
    }

    void commit() override {
        if (positions_.empty()) return;
        record_commit(shared_, process_, positions_, Phase::invoke);
        const std::vector<Words> response = client_.request("commit");
        const int64_t code = response.empty() ? -1 : number_at(response.front(), 1);
        record_commit(shared_, process_, positions_, code == 0 ? Phase::ok : Phase::info, code);
    }

    /// The group has committed everything, including the partitions of other members.
    bool is_done() override {
        std::string request = "committed";
        for (const uint32_t partition : shared_.partitions_for(Use::plain))
            absl::StrAppend(&request, " ", partition, " ", shared_.ends[partition].second);
        return !client_.request(request).empty() || client_.has_failed();
    }

  private:
    void record_polled(uint32_t partition, int64_t offset, const Words& words) {
        record_message(shared_, process_, Op::poll,
                       {.partition = partition,
                        .offset = offset,
                        .key = from_hex_word(words.at(3)),
                        .value = from_hex_word(words.at(4))});
    }

    Shared& shared_;
    const uint32_t process_;
    PythonClient client_;
    std::map<uint32_t, int64_t> positions_;  // after the last step
};

}  // namespace

base::Status check_python(const Options& options) {
    LineProcess child(python_command(), python_log_path(options));
    RETURN_IF_ERROR(child.error());
    if (child.read(std::chrono::minutes{1})) return base::ok();
    return absl::FailedPreconditionError(
        "--client python can't run `python3 -m moldau.lab`: " + last_python_log_line(options) +
        "\nInstall Moldau's Python client for the python3 in PATH, or set PYTHONPATH to the folder "
        "python/ of a checkout.");
}

std::unique_ptr<Sender> python_sender(Shared& shared, uint32_t process, Counts& counts,
                                      uint64_t& counter) {
    return std::make_unique<PythonSender>(shared, process, counts, counter);
}

std::unique_ptr<Reader> python_reader(Shared& shared, uint32_t process) {
    return std::make_unique<PythonConsumer>(shared, process, "consumer");
}

std::unique_ptr<Member> python_member(Shared& shared, uint32_t process) {
    return std::make_unique<PythonConsumer>(shared, process, "member");
}

}  // namespace lab::load
