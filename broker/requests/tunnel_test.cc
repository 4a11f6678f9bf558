#include "broker/requests/tunnel.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cstring>
#include <optional>

#include "common/base/endian.h"
#include "common/io/fake_shards.h"

namespace broker {
namespace {

/// A connection whose other end is the test.
class Wire {
  public:
    explicit Wire(io::FakeShards& shards) : shards_(shards) {}

    std::unique_ptr<io::Stream> stream() { return std::make_unique<End>(*this); }
    void say(const std::string& bytes) {
        incoming_ += bytes;
        deliver();
    }
    void hang_up() {
        ended_ = true;
        deliver();
    }
    /// What was written; the write is done.
    std::string take_written() {
        auto out = std::exchange(outgoing_, {});
        if (auto done = std::exchange(written_, nullptr)) done(base::ok());
        shards_.run_posted();
        return out;
    }
    bool closed() const { return closed_; }

  private:
    class End final : public io::Stream {
      public:
        explicit End(Wire& wire) : wire_(wire) {}
        ~End() override { close(); }
        io::Shard& shard() override { return wire_.shards_.at(0); }
        void read_some(base::MutableView to,
                       base::Function<void(base::Result<size_t>)> done) override {
            wire_.to_ = to;
            wire_.read_ = std::move(done);
            wire_.shards_.at(0).post([&wire = wire_] { wire.deliver(); });
        }
        void write(std::vector<io::Piece> pieces,
                   base::Function<void(base::Status)> done) override {
            for (const auto& piece : pieces)
                wire_.outgoing_ += base::as_text(std::get<base::Slice>(piece).bytes());
            wire_.written_ = std::move(done);
        }
        void end_writing() override {}
        void close() override { wire_.closed_ = true; }
        bool is_open() const override { return !wire_.closed_; }
        const std::string& peer() const override { return peer_; }

      private:
        Wire& wire_;
        const std::string peer_ = "there:1";
    };

    void deliver() {
        if (!read_ || (incoming_.empty() && !ended_)) return;
        const size_t count = std::min(incoming_.size(), to_.size());
        std::memcpy(to_.data(), incoming_.data(), count);
        incoming_.erase(0, count);
        std::exchange(read_, nullptr)(count);
        shards_.run_posted();
    }

    io::FakeShards& shards_;
    std::string incoming_, outgoing_;
    base::MutableView to_;
    base::Function<void(base::Result<size_t>)> read_;
    base::Function<void(base::Status)> written_;
    bool ended_ = false;
    bool closed_ = false;
};

class TunnelTest : public testing::Test {
  protected:
    class Answered final : public Responder {
      public:
        Answered(std::vector<std::string>& to, std::string name)
            : to_(to), name_(std::move(name)) {}
        void respond(Frame frame) override {
            to_.push_back(name_ + ":" + std::string(base::as_text(frame.bytes)));
        }
        void respond(kafka::Encoded, std::vector<std::vector<storage::FileSlice>>) override {}
        void no_response() override {}
        void close(const std::string&) override {}
        bool is_open() const override { return true; }

      private:
        std::vector<std::string>& to_;
        const std::string name_;
    };

    TunnelTest() { tunnel->read(); }
    ~TunnelTest() override {
        tunnel->close();
        wire.take_written();
        wire.hang_up();
    }

    void ask(const std::string& name) {
        const auto bytes = base::as_bytes(name);
        tunnel->send({base::Slice(base::Bytes(bytes.begin(), bytes.end()))},
                     std::make_shared<Answered>(answers, name));
    }
    static std::string frame(const std::string& text) {
        std::string out(4, '\0');
        base::store_be(reinterpret_cast<std::byte*>(out.data()), static_cast<int32_t>(text.size()));
        return out + text;
    }

    io::FakeShards shards;
    Wire wire{shards};
    io::MemoryBudget budget{1 << 20};
    bool room = true;
    std::vector<std::string> answers;
    std::optional<bool> ended_owing;
    std::shared_ptr<Tunnel> tunnel = std::make_shared<Tunnel>(
        wire.stream(), budget,
        Tunnel::Events{[this] { return room; },
                       [this](const std::string&, bool owed) { ended_owing = owed; }});
};

using Texts = std::vector<std::string>;

TEST_F(TunnelTest, AnswersBelongToTheRequestsInTheirOrder) {
    ask("a");
    ask("b");
    EXPECT_EQ(wire.take_written(), "a");
    EXPECT_EQ(wire.take_written(), "b");
    const auto both = frame("1") + frame("2");
    wire.say(both.substr(0, 7));
    EXPECT_EQ(answers, Texts{"a:1"});
    wire.say(both.substr(7));
    EXPECT_EQ(answers, (Texts{"a:1", "b:2"}));
    EXPECT_EQ(ended_owing, std::nullopt);
}

TEST_F(TunnelTest, ALargeAnswerComesWhole) {
    ask("a");
    const std::string large(100'000, 'x');
    wire.say(frame(large));
    EXPECT_EQ(answers, Texts{"a:" + large});
    answers.clear();
    EXPECT_EQ(budget.used(), 0u);
}

TEST_F(TunnelTest, AnAnswerWaitsForMemory) {
    auto others = budget.reserve(1 << 20);
    ask("a");
    wire.say(frame(std::string(100'000, 'x')));
    shards.pass(std::chrono::milliseconds(100));
    EXPECT_EQ(answers, Texts{});
    others = {};
    shards.run_posted();
    EXPECT_EQ(answers.size(), 1u);
}

TEST_F(TunnelTest, AnAnswerDoesNotWaitForMemoryForEver) {
    auto others = budget.reserve(1 << 20);
    ask("a");
    wire.say(frame(std::string(100'000, 'x')));
    shards.pass(std::chrono::seconds(31));
    EXPECT_EQ(ended_owing, true);
}

TEST_F(TunnelTest, AClientThatReadsSlowlyGetsNoMoreThanItHasRoomFor) {
    ask("a");
    ask("b");
    room = false;
    wire.say(frame("1") + frame("2"));
    tunnel->read();
    EXPECT_EQ(answers, Texts{});
    room = true;
    tunnel->read();
    EXPECT_EQ(answers, (Texts{"a:1", "b:2"}));
}

TEST_F(TunnelTest, AnEndTellsWhetherAnythingIsLostWithIt) {
    ask("a");
    wire.say(frame("1"));
    wire.hang_up();
    EXPECT_EQ(ended_owing, false);
    EXPECT_EQ(wire.take_written(), "a");
    EXPECT_TRUE(wire.closed());
}

TEST_F(TunnelTest, AnAnswerThatIsOwedIsLost) {
    ask("a");
    wire.hang_up();
    EXPECT_EQ(ended_owing, true);
}

TEST_F(TunnelTest, WhatHasNoAnswerMayBeLostToo) {
    tunnel->send({base::Slice(base::Bytes(3))}, nullptr);
    wire.hang_up();
    EXPECT_EQ(ended_owing, true);
}

TEST_F(TunnelTest, AnAnswerToNothingEndsIt) {
    wire.say(frame("1"));
    EXPECT_EQ(ended_owing, false);
    EXPECT_TRUE(wire.closed());
}

TEST_F(TunnelTest, WhatAClientHasSentBeforeItWentStillArrives) {
    ask("a");
    ask("b");
    tunnel->close();
    EXPECT_FALSE(wire.closed());
    EXPECT_EQ(wire.take_written(), "a");
    EXPECT_EQ(wire.take_written(), "b");
    EXPECT_TRUE(wire.closed());
    wire.hang_up();
    EXPECT_EQ(ended_owing, std::nullopt);
}

}  // namespace
}  // namespace broker
