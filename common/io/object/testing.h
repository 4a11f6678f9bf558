#pragma once
#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <memory>
#include <string>
#include <utility>

#include "common/io/http/server.h"
#include "common/io/object/store.h"
#include "common/io/run_on.h"

namespace io::object {

/// A temporary folder, an HTTP server on loopback, and blocking calls of `store`.
class ObjectStoreTest : public testing::Test {
  protected:
    ObjectStoreTest() { std::filesystem::create_directories(root); }
    ~ObjectStoreTest() override {
        if (store) store->stop();
        server_.reset();
        threads->stop();
        std::filesystem::remove_all(root);
    }

    std::string write_file(const std::string& text) const {
        std::ofstream(root / "file") << text;
        return root / "file";
    }
    /// Returns the server's URL.
    std::string serve(http::Server::Handler handler) {
        server_ = *http::Server::start(*threads, "127.0.0.1", 0,
                                       {.has_route = [](auto, auto) { return true; }},
                                       std::move(handler));
        return "http://127.0.0.1:" + std::to_string(server_->port());
    }

    base::Status put(const std::string& key, std::string_view text,
                     Store::Put how = Store::Put::always) const {
        const base::View body = base::as_bytes(text);
        return wait_for<base::Status>([&](auto done) {
            store->put(key, {body.begin(), body.end()}, how, std::move(done));
        });
    }
    base::Result<std::string> get(const std::string& key, std::optional<Range> range = {}) const {
        ASSIGN_OR_RETURN(const auto body, wait_for<base::Result<base::Bytes>>([&](auto done) {
                             store->get(key, range, std::move(done));
                         }));
        return std::string(base::as_text(body));
    }
    base::Result<Store::Keys> list(const std::string& folder) const {
        return wait_for<base::Result<Store::Keys>>(
            [&](auto done) { store->list(folder, std::move(done)); });
    }
    base::Status remove(const std::string& key) const {
        return wait_for<base::Status>([&](auto done) { store->remove(key, std::move(done)); });
    }

    const std::filesystem::path root = testing::TempDir() + "objects." + std::to_string(::getpid());
    const std::unique_ptr<Shards> threads = Shards::start(1, 2);
    std::unique_ptr<Store> store;

  private:
    std::unique_ptr<http::Server> server_;
};

}  // namespace io::object
