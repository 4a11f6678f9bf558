#include "common/io/http/server.h"

#include <algorithm>
#include <array>
#include <boost/asio/buffer.hpp>
#include <boost/beast/http/empty_body.hpp>
#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>
#include <boost/beast/http/write.hpp>
#include <map>
#include <optional>
#include <set>
#include <sstream>
#include <tuple>
#include <utility>

#include "common/base/check.h"
#include "common/io/host.h"
#include "common/io/run_on.h"
#include "common/io/shard.h"
#include "common/io/socket.h"
#include "common/io/tls/stream.h"

namespace http {

namespace {

namespace beast = boost::beast::http;
using Parser = beast::request_parser<beast::string_body>;

/// For a client that was refused to end the connection itself, as what it sent may be unread.
constexpr std::chrono::milliseconds kEndLimit{1000};
constexpr size_t kSmallBodyBytes = 64 << 10;

io::Piece piece(std::string text) {
    auto owner = std::make_shared<const std::string>(std::move(text));
    const base::View bytes = base::as_bytes(*owner);
    return base::Slice(std::move(owner), bytes);
}

Response refusal(const boost::system::error_code& error) {
    if (error == beast::error::header_limit) return {431, "the request's header is too large\n"};
    if (error == beast::error::body_limit) return {413, "the body is too large\n"};
    return {400, "this is no HTTP request: " + error.message() + "\n"};
}

std::optional<Method> method_of(beast::verb verb) {
    switch (verb) {
        case beast::verb::get:
            return Method::get;
        case beast::verb::head:
            return Method::head;
        case beast::verb::post:
            return Method::post;
        case beast::verb::put:
            return Method::put;
        case beast::verb::delete_:
            return Method::del;
        default:
            return std::nullopt;
    }
}

bool is_read(std::optional<Method> method) {
    return method == Method::get || method == Method::head;
}

}  // namespace

/// All that are open, on the shard.
class Server::Connections : public std::enable_shared_from_this<Connections> {
  public:
    Connections(const Options& options, Handler handler)
        : options(options), handler(std::move(handler)) {}

    void arrive(std::unique_ptr<io::Stream>);
    void erase(const std::shared_ptr<Connection>& one) { all_.erase(one); }
    void stop();

    const Options options;
    Handler handler;
    // Reserved by connections.
    size_t body_bytes = 0;
    size_t response_bytes = 0;

  private:
    void add(std::unique_ptr<io::Stream>, identity::Certificate of_client);
    bool make_room(const std::string& newcomer);
    void evict_handshake();

    struct Handshake {
        std::string address;
        io::Stream* stream;  // owned by the handshake until that ends
    };
    std::map<uint64_t, Handshake> handshakes_;  // in the order of their arrival
    uint64_t arrivals_ = 0;
    std::set<std::shared_ptr<Connection>> all_;
    bool stopped_ = false;
};

/// One request at a time; what comes after it waits.
class Server::Connection : public std::enable_shared_from_this<Connection> {
  public:
    Connection(std::shared_ptr<Connections> all, std::unique_ptr<io::Stream> stream,
               identity::Certificate of_client)
        : all_(std::move(all)), stream_(std::move(stream)), of_client_(std::move(of_client)) {}

    void await_request() {
        release_memory();
        parser_.emplace();
        parser_->header_limit(all_->options.most_header_bytes);
        parser_->body_limit(all_->options.most_body_bytes);
        idle_since_ = stream_->shard().now();
        allow(all_->options.idle_limit);
        parse();
    }
    /// Nothing while it works on one.
    std::optional<base::InstantMs> idle_since() const { return idle_since_; }
    std::string address() const { return io::host_of(stream_->peer()); }

    void close() {
        if (!std::exchange(open_, false)) return;
        const auto self = shared_from_this();
        timer_.reset();
        release_memory();
        stream_->close();
        all_->erase(self);
    }

  private:
    void allow(std::chrono::milliseconds time) {
        timer_ = stream_->shard().after(time, [this] { close(); });
    }

    void read() {
        stream_->read_some(received_, [self = shared_from_this()](const base::Result<size_t>& n) {
            if (!self->open_) return;
            if (!n.ok() || *n == 0) return self->close();
            self->text_ += base::as_text(base::View(self->received_).first(*n));
            self->parse();
        });
    }

    void parse() {
        while (!parser_->is_header_done() || (takes_body() && !parser_->is_done())) {
            if (parser_->is_header_done() && body_bytes_ == 0) {
                if (!reserve_body()) {
                    begin(false);
                    return reject({503, "too many request bodies are in memory; try again\n"});
                }
                if (text_.empty() && expects_continue()) return send_continue();
            }
            if (text_.empty()) return read();
            boost::system::error_code error;
            text_.erase(0, parser_->put(boost::asio::buffer(text_), error));
            // The parser limits the header and the body, but not the lines between chunks.
            if (error == beast::error::need_more && text_.size() > all_->options.most_header_bytes)
                error = beast::error::header_limit;
            if (error == beast::error::need_more) return read();
            if (!error) continue;
            begin(false);
            return reject(refusal(error));
        }
        handle();
    }

    /// Every other body stays unread.
    bool takes_body() const {
        const auto& request = parser_->get();
        const auto method = method_of(request.method());
        const auto& has_route = all_->options.has_route;
        if (!method || is_read(method) || !has_route) return false;
        if (parser_->chunked() && !all_->options.accepts_chunked_bodies) return false;
        const std::string_view target(request.target().data(), request.target().size());
        return has_route(*method, target.substr(0, target.find_first_of("?#")));
    }

    bool reserve_body() {
        const auto& options = all_->options;
        const size_t bytes = parser_->content_length().value_or(options.most_body_bytes);
        // A few large bodies that stall must not keep small requests out.
        if (bytes > kSmallBodyBytes && all_->body_bytes + bytes > options.max_total_body_bytes)
            return false;
        all_->body_bytes += bytes;
        body_bytes_ = bytes;
        return true;
    }
    /// The response to a change is always sent, as the change has been made.
    bool reserve_response(size_t bytes) {
        if (bytes > kSmallBodyBytes && is_read(method_of(parser_->get().method())) &&
            all_->response_bytes + bytes > all_->options.max_total_response_bytes)
            return false;
        all_->response_bytes += bytes;
        response_bytes_ = bytes;
        return true;
    }
    void release_memory() {
        all_->body_bytes -= std::exchange(body_bytes_, 0);
        all_->response_bytes -= std::exchange(response_bytes_, 0);
    }

    bool expects_continue() const {
        return boost::beast::iequals(parser_->get()[beast::field::expect], "100-continue");
    }
    void send_continue() {
        std::vector<io::Piece> pieces;
        pieces.push_back(piece("HTTP/1.1 100 Continue\r\n\r\n"));
        stream_->write(std::move(pieces), [self = shared_from_this()](const base::Status& status) {
            if (!self->open_) return;
            if (!status.ok()) return self->close();
            self->read();
        });
    }

    void reject(Response response) {
        const auto& format = all_->options.format_rejection;
        answer(format ? format(std::move(response)) : std::move(response));
    }

    void begin(bool stays) {
        idle_since_.reset();
        allow(all_->options.answer_limit);
        stays_ = stays;
    }

    void handle() {
        const auto& request = parser_->get();
        const auto method = method_of(request.method());
        head_only_ = method == Method::head;
        const bool accepted = is_read(method) || takes_body();
        const bool stray_body =
            is_read(method) && (parser_->chunked() || parser_->content_length().value_or(0) > 0);
        begin(accepted && !stray_body && request.keep_alive());
        if (!method || !accepted) return reject({405, "only GET and HEAD are served\n"});
        if (stray_body) return reject({413, "no body is taken\n"});
        auto target = parse_target({request.target().data(), request.target().size()});
        if (!target) return reject({400, "the path is none\n"});
        const auto header = [&request](auto name) {
            const auto value = request[name];
            return std::string(value.data(), value.size());
        };
        const Request asked{.method = *method,
                            .target = *std::move(target),
                            .authorization = header(beast::field::authorization),
                            .certificate = of_client_.get(),
                            .peer = stream_->peer(),
                            .host = header(beast::field::host),
                            .origin = header(beast::field::origin),
                            .requested_with = header("X-Requested-With"),
                            .body = std::move(parser_->get().body()),
                            .raw_target = {request.target().data(), request.target().size()}};
        all_->handler(asked, [self = shared_from_this()](Response response) {
            if (!self->open_) return;
            if (self->reserve_response(response.body.size())) self->answer(std::move(response));
            else self->reject({503, "too many responses are in memory; try again\n"});
        });
    }

    void answer(Response response) {
        if (!open_) return;
        beast::response<beast::empty_body> head;
        head.result(static_cast<unsigned>(response.status));
        head.set(beast::field::content_type, response.type);
        head.set(beast::field::cache_control, "no-store");
        if (!response.challenge.empty())
            head.set(beast::field::www_authenticate, response.challenge);
        if (response.status == 405) head.set(beast::field::allow, "GET, HEAD");
        for (const auto& [name, value] : response.headers) head.set(name, value);
        head.content_length(response.body.size());
        head.keep_alive(stays_);
        std::ostringstream text;
        text << head.base();
        std::vector<io::Piece> pieces;
        pieces.push_back(piece(text.str()));
        if (!std::exchange(head_only_, false) && !response.body.empty())
            pieces.push_back(piece(std::move(response.body)));
        stream_->write(std::move(pieces), [self = shared_from_this()](const base::Status& status) {
            if (!self->open_) return;
            if (!status.ok()) return self->close();
            if (self->stays_) return self->await_request();
            self->stream_->end_writing();
            self->allow(kEndLimit);
            self->discard();
        });
    }

    /// What is left unread when a connection is closed makes TCP take back what was sent.
    void discard() {
        stream_->read_some(received_, [self = shared_from_this()](const base::Result<size_t>& n) {
            if (!self->open_) return;
            if (!n.ok() || *n == 0) return self->close();
            self->discard();
        });
    }

    const std::shared_ptr<Connections> all_;
    const std::unique_ptr<io::Stream> stream_;
    const identity::Certificate of_client_;  // null: it has shown none
    std::unique_ptr<io::Timer> timer_;
    std::optional<Parser> parser_;
    std::array<std::byte, 4096> received_;
    std::string text_;  // received, not parsed yet
    std::optional<base::InstantMs> idle_since_;
    // Its parts of the totals in Connections.
    size_t body_bytes_ = 0;
    size_t response_bytes_ = 0;
    bool head_only_ = false;
    bool stays_ = false;
    bool open_ = true;
};

void Server::Connections::arrive(std::unique_ptr<io::Stream> stream) {
    if (!options.tls) return add(std::move(stream), nullptr);
    if (stopped_) return;
    if (handshakes_.size() >= options.most_handshakes) evict_handshake();
    const uint64_t id = ++arrivals_;
    handshakes_.emplace(id, Handshake{io::host_of(stream->peer()), stream.get()});
    io::tls::accept(*options.tls(), std::move(stream), options.handshake_limit,
                    [self = shared_from_this(), id](base::Result<io::tls::Secured> end) {
                        self->handshakes_.erase(id);
                        if (end.ok()) self->add(std::move(end->stream), std::move(end->peer));
                    });
}

void Server::Connections::add(std::unique_ptr<io::Stream> stream, identity::Certificate of_client) {
    if (stopped_ || !make_room(io::host_of(stream->peer()))) return;
    const auto connection =
        std::make_shared<Connection>(shared_from_this(), std::move(stream), std::move(of_client));
    all_.insert(connection);
    connection->await_request();
}

/// So that silent connections don't keep a probe out.
void Server::Connections::evict_handshake() {
    std::map<std::string, size_t> counts;
    for (const auto& [id, one] : handshakes_) ++counts[one.address];
    const auto victim = std::ranges::max_element(
        handshakes_, {}, [&counts](const auto& one) { return counts.at(one.second.address); });
    victim->second.stream->close();
    handshakes_.erase(victim);
}

/// So that neither idle connections nor those that don't read their responses keep a probe out.
bool Server::Connections::make_room(const std::string& newcomer) {
    if (all_.size() < options.most_connections) return true;
    std::map<std::string, size_t> counts;
    for (const auto& one : all_) ++counts[one->address()];
    const size_t own = counts[newcomer] + 1;
    const auto rank = [&counts](const Connection& one) {
        return std::tuple(counts.at(one.address()), one.idle_since().has_value(),
                          -one.idle_since().value_or(0));
    };
    std::shared_ptr<Connection> victim;
    for (const auto& one : all_) {
        const bool may_go = one->idle_since() || counts.at(one->address()) > own;
        if (may_go && (!victim || rank(*one) > rank(*victim))) victim = one;
    }
    if (victim) victim->close();
    return victim != nullptr;
}

void Server::Connections::stop() {
    stopped_ = true;
    for (const auto& one : std::exchange(all_, {})) one->close();
}

Server::Server(io::Shards& shards, std::shared_ptr<Connections> connections,
               std::unique_ptr<io::Listener> listener)
    : shards_(shards), connections_(std::move(connections)), listener_(std::move(listener)) {}

base::Result<std::unique_ptr<Server>> Server::start(io::Shards& shards, const std::string& host,
                                                    uint16_t port, const Options& options,
                                                    Handler handler) {
    CHECK(shards.count() == 1);
    auto connections = std::make_shared<Connections>(options, std::move(handler));
    ASSIGN_OR_RETURN(auto listener,
                     io::Listener::start(shards, host, port, [connections](auto stream) {
                         connections->arrive(std::move(stream));
                     }));
    return std::unique_ptr<Server>(new Server(shards, std::move(connections), std::move(listener)));
}

Server::~Server() {
    listener_.reset();
    io::run_on(shards_.at(0), [this] { connections_->stop(); });
}

uint16_t Server::port() const { return listener_->port(); }

}  // namespace http
