// Incoming data is unpacked into alloc/arriving, which is renamed to alloc/arrived when it is
// complete. No task can touch these directories, because the allocation has not started yet.
#include "agent/client/disk/migration.hpp"

#include <cerrno>
#include <cstdio>
#include <optional>
#include <utility>

#include "agent/client/task_dir/put_tree.hpp"
#include "agent/streams/archive_unpack.hpp"
#include "agent/streams/file_stream.hpp"
#include "engine/base/strings.hpp"
#include "engine/schema/stream.pb.h"
#include "io/os/directory.hpp"
#include "io/os/files/posix.hpp"
#include "io/runtime/clock.hpp"
#include "io/transport/frame_inbox.hpp"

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
    Migration(drivers::AllocDir directory, const client::FetchData& requested, const Notify& notify,
              std::stop_token cancelled)
        : directory_{std::move(directory)},
          request_{requested},
          report_{notify},
          cancelled_{std::move(cancelled)} {}

    void run(const Open& open) {
        auto done = fetch(open);
        if (!done) (void)drivers::remove_tree(directory_.shared() + "/" + arriving);
        if (cancelled_.stop_requested()) return;
        if (done) {
            report_(client::DataFetched{request_.allocation, bytes_, std::move(*done)});
        } else {
            report_(
                client::DataFetchFailed{request_.allocation, done.error().message, !is_broken_});
        }
    }

private:
    using Inbox = io::FrameInbox<schema::LogStreamPiece>;

    // Returns a note about what was left out, or an empty string.
    Result<std::string> fetch(const Open& open) {
        const std::string folder = directory_.shared() + "/" + arriving;
        const std::string whole = directory_.shared() + "/" + arrived;
        for (const std::string& old : {folder, whole}) {
            if (auto removed = drivers::remove_tree(old); !removed)
                return tl::unexpected{removed.error()};
        }
        if (auto made = drivers::make_directories(folder); !made)
            return tl::unexpected{made.error()};
        stream_.emplace(open(request_.node, request_.previous, inbox_->handlers()));
        auto unpacked = moving::unpack(folder, [this] { return next(); });
        // The tar archive ends before the stream does, so the rest of the stream is drained here.
        while (unpacked) {
            auto rest = next();
            if (!rest) unpacked = tl::unexpected{rest.error()};
            if (!rest || rest->empty()) break;
        }
        stream_->reset("the receiving node needs no more of it");
        if (!unpacked) return tl::unexpected{unpacked.error()};
        if (!os::rename_file(folder, whole)) return drivers::fail_errno("renaming", folder, errno);
        return joined({senders_note_, unpacked->empty() ? "" : names_of(*unpacked)}, "; ",
                      EmptyParts::skip);
    }

    Result<std::string> next() {
        for (;;) {
            auto taken = inbox_->wait(cancelled_);
            if (cancelled_.stop_requested())
                return fail(Errc::internal, "the node agent gave up this download");
            if (!taken) return tl::unexpected{taken.error()};
            if (!taken->frame) return end(taken->error);
            schema::LogStreamPiece& received = taken->frame->message;
            if (!received.failure().empty()) {
                const auto code = static_cast<Errc>(received.failure_code());
                is_broken_ = may_pass(code);
                return fail(code, received.failure());
            }
            stream_->consumed(taken->frame->size);
            is_whole_ = is_whole_ || received.event() == all_data_sent;
            if (received.event() == all_data_sent) senders_note_ = received.file();
            if (received.bytes().empty()) continue;
            note(received.bytes().size());
            return std::move(*received.mutable_bytes());
        }
    }

    // A stream that closes without the final frame is incomplete, even if it closed without an
    // error.
    Result<std::string> end(const std::optional<Error>& error) {
        if (is_whole_ && !error) return std::string{};
        is_broken_ = true;
        return fail(Errc::internal,
                    error ? error->message : "the other node stopped in the middle");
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
    const std::stop_token cancelled_;
    const std::shared_ptr<Inbox> inbox_ = std::make_shared<Inbox>();
    std::optional<io::Stream> stream_;
    std::uint64_t bytes_{};
    bool is_whole_{};
    std::string senders_note_;
    bool is_broken_{};  // the connection or the servers failed, so a retry may succeed
    Instant report_at_ = io::now() + progress_interval;
};

Migrations::Migrations(std::string alloc_dir, Open open, Notify notify)
    : alloc_dir_{std::move(alloc_dir)}, open_{std::move(open)}, report_{std::move(notify)} {}

Migrations::~Migrations() { end_all(); }

void Migrations::begin(const client::FetchData& requested) {
    const std::shared_future<void> before = end(requested.allocation);
    Running& running = all_[requested.allocation];
    const auto work = std::make_shared<std::packaged_task<void()>>(
        [this, requested, before, cancelled = running.cancellation.get_token()] {
            if (before.valid()) before.wait();
            if (cancelled.stop_requested()) return;
            Migration{{alloc_dir_, requested.allocation.text()}, requested, report_, cancelled}.run(
                open_);
        });
    running.ended = work->get_future();
    threads_.deliver([work] { (*work)(); });
}

void Migrations::abandon(const Uuid& allocation) {
    if (all_.contains(allocation)) all_.at(allocation).cancellation.request_stop();
}

std::shared_future<void> Migrations::end(const Uuid& allocation) {
    abandon(allocation);
    const auto existing = all_.extract(allocation);
    return existing ? existing.mapped().ended : std::shared_future<void>{};
}

void Migrations::end_all() {
    for (auto& [id, one] : all_) one.cancellation.request_stop();
    threads_.stop();
}

Result<void> adopt_data(const drivers::AllocDir& allocation, const drivers::AllocDir& previous,
                        const std::vector<std::string>& tasks) {
    for (const drivers::AllocDir& from :
         {previous, drivers::AllocDir{allocation.shared(), arrived}}) {
        // Windows cannot rename a folder while a program has one of its files open.
        for (const std::string& busy : allocation.inherit(from, tasks)) {
            if (auto copied = put_tree(from.path() + "/" + busy, {allocation.path(), busy}, false,
                                       std::nullopt);
                !copied)
                return copied;
        }
    }
    for (const char* folder : {arriving, arrived})
        (void)drivers::remove_tree(allocation.shared() + "/" + folder);
    return {};
}

}  // namespace drover::agent
