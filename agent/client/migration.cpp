// Incoming data is unpacked into alloc/arriving, which is renamed to alloc/arrived when it is
// complete. No task can touch these directories, because the allocation has not started yet.
#include "agent/client/migration.hpp"

#include <cerrno>
#include <condition_variable>
#include <cstdio>
#include <optional>
#include <thread>
#include <utility>

#include "agent/streams/archive_unpack.hpp"
#include "agent/streams/delimited.hpp"
#include "drivers/shared/os/posix.hpp"
#include "engine/schema/stream.pb.h"
#include "io/runtime/clock.hpp"

namespace drover::agent {
namespace {

constexpr Duration progress_interval = std::chrono::seconds{5};
constexpr const char* arriving = "arriving";
constexpr const char* arrived = "arrived";

std::string names_of(const std::vector<std::string>& links) {
    const std::string more =
        links.size() == 1 ? "" : " and " + std::to_string(links.size() - 1) + " more";
    return "left out links that lead out of the allocation: " + links.front() + more;
}

// Returns true for transient errors. With ACLs, both nodes depend on the servers, which may be
// electing a leader.
bool may_pass(Errc code) {
    return code == Errc::no_leader || code == Errc::not_leader || code == Errc::timed_out ||
           code == Errc::overloaded || code == Errc::unknown_outcome;
}

}  // namespace

class Migrations::Migration {
public:
    Migration(drivers::AllocDir directory, const client::FetchData& requested, const Notify& notify)
        : directory_{std::move(directory)}, request_{requested}, report_{notify} {}

    // Starts the migration's thread, which first waits for `before` to end. Call this only once.
    static void start(const std::shared_ptr<Migration>& self, const Open& open,
                      std::shared_ptr<Migration> before) {
        self->thread_ = std::thread{[self = self.get(), open, before = std::move(before)] {
            if (before) before->join();
            self->run(open);
        }};
    }
    void cancel() {
        const std::lock_guard lock{inbox_->mutex};
        inbox_->cancelled = true;
        inbox_->changed.notify_all();
    }
    void join() {
        const std::lock_guard lock{join_mutex_};
        if (thread_.joinable()) thread_.join();
    }

private:
    // The transport thread writes to the inbox, possibly after the migration has been destroyed.
    struct Inbox {
        std::mutex mutex;
        std::condition_variable changed;
        DelimitedReader<schema::LogStreamPiece> frames;
        bool ended{}, cancelled{};
        std::optional<Error> end;
    };

    io::StreamHandlers handlers() {
        return {[to = inbox_](const std::string& bytes) {
                    const std::lock_guard lock{to->mutex};
                    to->frames.add(bytes);
                    to->changed.notify_all();
                },
                [to = inbox_](std::optional<Error> error) {
                    const std::lock_guard lock{to->mutex};
                    to->end = std::move(error);
                    to->ended = true;
                    to->changed.notify_all();
                },
                [] {}};
    }

    void run(const Open& open) {
        auto done = fetch(open);
        if (!done) (void)drivers::remove_tree(directory_.shared() + "/" + arriving);
        {
            const std::lock_guard lock{inbox_->mutex};
            if (inbox_->cancelled) return;
        }
        if (done) {
            report_(client::DataFetched{request_.allocation, bytes_, std::move(*done)});
        } else {
            report_(
                client::DataFetchFailed{request_.allocation, done.error().message, !is_broken_});
        }
    }

    // Returns a note about skipped symlinks, or an empty string if there were none.
    Result<std::string> fetch(const Open& open) {
        const std::string folder = directory_.shared() + "/" + arriving;
        const std::string whole = directory_.shared() + "/" + arrived;
        for (const std::string& old : {folder, whole}) {
            if (auto removed = drivers::remove_tree(old); !removed)
                return tl::unexpected{removed.error()};
        }
        if (auto made = drivers::make_directories(folder); !made)
            return tl::unexpected{made.error()};
        stream_.emplace(open(request_.node, request_.previous, handlers()));
        auto unpacked = moving::unpack(folder, [this] { return next(); });
        // The tar archive ends before the stream does, so the rest of the stream is drained here.
        while (unpacked) {
            auto rest = next();
            if (!rest) unpacked = tl::unexpected{rest.error()};
            if (!rest || rest->empty()) break;
        }
        stream_->reset("the receiving node needs no more of it");
        if (!unpacked) return tl::unexpected{unpacked.error()};
        if (std::rename(folder.c_str(), whole.c_str()) != 0)
            return drivers::fail_errno("renaming", folder, errno);
        return unpacked->empty() ? std::string{} : names_of(*unpacked);
    }

    Result<std::string> next() {
        std::unique_lock lock{inbox_->mutex};
        for (;;) {
            if (inbox_->cancelled)
                return fail(Errc::internal, "the node agent gave up this download");
            auto frame = inbox_->frames.next();
            if (!frame) return tl::unexpected{frame.error()};
            if (!*frame && inbox_->ended) return end();
            if (!*frame) {
                inbox_->changed.wait(lock);
                continue;
            }
            schema::LogStreamPiece& received = (*frame)->message;
            if (!received.failure().empty()) {
                const auto code = static_cast<Errc>(received.failure_code());
                is_broken_ = may_pass(code);
                return fail(code, received.failure());
            }
            stream_->consumed((*frame)->size);
            is_whole_ = is_whole_ || received.event() == all_data_sent;
            if (received.bytes().empty()) continue;
            note(received.bytes().size());
            return std::move(*received.mutable_bytes());
        }
    }

    // A stream that closes without the final frame is incomplete, even if it closed without an
    // error.
    Result<std::string> end() {
        if (is_whole_ && !inbox_->end) return std::string{};
        is_broken_ = true;
        return fail(Errc::internal,
                    inbox_->end ? inbox_->end->message : "the other node stopped in the middle");
    }

    void note(std::size_t bytes) {
        bytes_ += bytes;
        if (io::now() < report_at_) return;
        report_at_ = io::now() + progress_interval;
        report_(client::DataProgress{request_.allocation, bytes_});
    }

    const drivers::AllocDir directory_;
    const client::FetchData request_;
    const Notify report_;
    const std::shared_ptr<Inbox> inbox_ = std::make_shared<Inbox>();
    std::optional<io::Stream> stream_;
    std::uint64_t bytes_{};
    bool is_whole_{};
    bool is_broken_{};  // the connection or the servers failed, so a retry may succeed
    Instant report_at_ = io::now() + progress_interval;
    std::mutex join_mutex_;
    std::thread thread_;
};

Migrations::Migrations(std::string alloc_dir, Open open, Notify notify)
    : alloc_dir_{std::move(alloc_dir)}, open_{std::move(open)}, report_{std::move(notify)} {}

Migrations::~Migrations() { end_all(); }

void Migrations::begin(const client::FetchData& requested) {
    auto one = std::make_shared<Migration>(
        drivers::AllocDir{alloc_dir_, requested.allocation.text()}, requested, report_);
    const std::lock_guard lock{mutex_};
    std::shared_ptr<Migration>& existing = all_[requested.allocation];
    if (existing) existing->cancel();
    Migration::start(one, open_, std::exchange(existing, one));
}

void Migrations::abandon(const Uuid& allocation) {
    const std::lock_guard lock{mutex_};
    const auto existing = all_.find(allocation);
    if (existing != all_.end()) existing->second->cancel();
}

void Migrations::end(const Uuid& allocation) {
    std::shared_ptr<Migration> one;
    {
        const std::lock_guard lock{mutex_};
        const auto existing = all_.extract(allocation);
        if (existing.empty()) return;
        one = std::move(existing.mapped());
    }
    one->cancel();
    one->join();
}

void Migrations::end_all() {
    std::map<Uuid, std::shared_ptr<Migration>> all;
    {
        const std::lock_guard lock{mutex_};
        all.swap(all_);
    }
    for (const auto& [id, one] : all) one->cancel();
    for (const auto& [id, one] : all) one->join();
}

void adopt_migrated_data(const drivers::AllocDir& allocation,
                         const std::vector<std::string>& tasks) {
    allocation.inherit({allocation.shared(), arrived}, tasks);
    for (const char* folder : {arriving, arrived})
        (void)drivers::remove_tree(allocation.shared() + "/" + folder);
}

}  // namespace drover::agent
