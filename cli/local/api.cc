#include "cli/local/api.h"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <string_view>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "cli/local/cluster.h"
#include "cli/local/subprocess.h"
#include "cli/terminal/files.h"
#include "common/base/file.h"

namespace cli::local {
namespace {

// Other commands and options could read or write any file of the user.
constexpr std::array kCommands{"status", "kill",   "stop", "start",      "restart",
                               "pause",  "resume", "cut",  "heal",       "aim",
                               "aimed",  "disarm", "disk", "lose-power", "wait"};
constexpr std::array kOptions{"--by", "--machine", "--timeout", "--wait"};

constexpr size_t kMaxConcurrentCommands = 16;
constexpr uint32_t kMaxCommandBytes = 4096;
constexpr std::chrono::minutes kCommandTimeout{10};

/// It has the process that serves the API in its first line, and the port in the second.
std::string port_path(const std::string& cluster_path) { return cluster_path + "/api"; }

int http_status(Exit code) {
    switch (code) {
        case Exit::usage:
            return 400;
        case Exit::unmet:
            return 417;
        case Exit::timeout:
            return 504;
        default:
            return 409;
    }
}

http::Response failure(int status, const std::string& message, Exit code) {
    const nlohmann::json body{{"error", message}, {"exit_code", static_cast<int>(code)}};
    return {status, body.dump(2, ' ', false, nlohmann::json::error_handler_t::replace) + "\n",
            "application/json"};
}

http::Response failure(const base::Status& status) {
    return failure(http_status(exit_code(status)), base::message(status), exit_code(status));
}

base::Status check_allowed(const std::vector<std::string>& words) {
    if (words.empty() || std::ranges::count(kCommands, words.front()) == 0)
        return base::invalid("the body must be plain text that begins with one of: " +
                             absl::StrJoin(kCommands, ", "));
    for (const std::string& word : words)
        if (word.starts_with('-') &&
            std::ranges::count(kOptions, word.substr(0, word.find('='))) == 0)
            return base::invalid("the API has only these options: " +
                                 absl::StrJoin(kOptions, ", "));
    const bool has_broker = words.size() > 1 && !words[1].starts_with('-');
    if (!has_broker && (words.front() == "start" || words.front() == "stop"))
        return base::invalid("name a broker, as in: " + words.front() + " 1");
    return base::ok();
}

/// A command prints its notes and errors around its JSON document, whose inner lines are indented.
struct Output {
    std::string json, messages;

    explicit Output(const std::string& text) {
        bool is_in_json = false;
        for (const auto& piece : absl::StrSplit(text, '\n', absl::SkipEmpty())) {
            const std::string line(piece);
            if (line == "[" || line == "{") is_in_json = true;
            if (is_in_json || line == "[]") json += line + "\n";
            else absl::StrAppend(&messages, absl::StripAsciiWhitespace(piece), "\n");
            if (line == "]" || line == "}") is_in_json = false;
        }
        absl::StripTrailingAsciiWhitespace(&messages);
        if (constexpr std::string_view prefix = "error: "; messages.starts_with(prefix))
            messages.erase(0, prefix.size());
    }
};

}  // namespace

base::Result<std::unique_ptr<Api>> Api::start(const std::string& cluster_path,
                                              const std::string& listening_host, uint16_t port) {
    std::unique_ptr<Api> api(new Api(cluster_path));
    api->shards_ = io::Shards::start(1, kMaxConcurrentCommands);
    http::Server::Options options;
    options.has_route = [](http::Method method, std::string_view) {
        return method == http::Method::post;
    };
    options.most_body_bytes = kMaxCommandBytes;
    options.accepts_chunked_bodies = true;
    options.answer_limit = kCommandTimeout;
    auto server = http::Server::start(
        *api->shards_, listening_host, port, options,
        [&self = *api](const http::Request& request, http::Server::Reply reply) {
            self.handle(request, std::move(reply));
        });
    if (!server.ok()) return base::precondition("--api-port: " + base::message(server.status()));
    api->server_ = *std::move(server);
    const std::string self = Process::running(getpid()).value_or(Process{}).text();
    RETURN_IF_ERROR(write_file(port_path(cluster_path), absl::StrCat(self, api->server_->port())));
    return api;
}

Api::~Api() {
    is_stopping_ = true;
    server_.reset();
    shards_->stop();
}

void Api::handle(const http::Request& request, http::Server::Reply reply) {
    // Any web page can make a browser send a POST to localhost.
    if (!request.origin.empty())
        return reply(failure(403, "web pages may not use this API", Exit::usage));
    if (request.target.path != "/")
        return reply(failure(404, "send a command such as `kill 1` in a POST to /", Exit::usage));
    shards_->block([this, command = request.method == http::Method::post ? request.body : "status",
                    reply = std::move(reply)]() mutable {
        const auto response = run(command);
        shards_->at(0).post([response = response.ok() ? *response : failure(response.status()),
                             reply = std::move(reply)]() mutable { reply(std::move(response)); });
    });
}

base::Result<std::vector<std::string>> Api::arguments_for(const std::string& command) const {
    std::vector<std::string> words =
        absl::StrSplit(command, absl::ByAnyChar(" \t\r\n"), absl::SkipEmpty());
    if (command.find('\0') != std::string::npos) words.clear();
    RETURN_IF_ERROR(check_allowed(words));
    if (words.front() == "wait") {
        ASSIGN_OR_RETURN(const auto folders, find_brokers(cluster_path_));
        ASSIGN_OR_RETURN(const Common client, client_options(members(folders), {}));
        words.push_back("--bootstrap-server=" + client.bootstrap);
        if (!client.command_config.empty())
            words.push_back("--command-config=" + client.command_config);
    } else {
        words.insert(words.begin(), "local");
        words.push_back("--dir=" + cluster_path_);
    }
    words.emplace_back("--output=json");
    ASSIGN_OR_RETURN(const std::string program, own_program());
    words.insert(words.begin(), program);
    return words;
}

base::Result<http::Response> Api::run(const std::string& command) {
    ASSIGN_OR_RETURN(auto arguments, arguments_for(command));
    const std::string log_path = absl::StrCat(cluster_path_, "/api-", next_command_++, ".log");
    const std::shared_lock children(children_mutex_);
    const auto result = run_subprocess(std::move(arguments), log_path, kCommandTimeout,
                                       [this] { return is_stopping_.load(); });
    std::error_code ignored;
    std::filesystem::remove(log_path, ignored);
    RETURN_IF_ERROR(result.status());
    if (!result->exit_code) return absl::DeadlineExceededError("the command did not finish");
    const Output output(result->output);
    const auto code = static_cast<Exit>(*result->exit_code);
    if (code != Exit::ok) return failure(http_status(code), output.messages, code);
    return http::Response{200, output.json, "application/json"};
}

std::string api_url(const std::string& cluster_path, const std::string& host) {
    const std::string text = base::read_file(port_path(cluster_path)).value_or("");
    const auto process = Process::parse(text);
    if (!process || !look(*process)) return "";
    return "http://" + host + ":" + text.substr(text.find('\n') + 1);
}

}  // namespace cli::local
