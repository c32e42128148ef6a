// While they arrive the data lie in alloc/arriving, and once they are whole in alloc/arrived: no
// task uses these folders before the allocation has started.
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

// With access control both nodes depend on the servers, which may be between two leaders.
bool may_pass(Errc code) {
    return code == Errc::no_leader || code == Errc::not_leader || code == Errc::timed_out ||
           code == Errc::overloaded || code == Errc::unknown_outcome;
}

}  // namespace

class DataArrivals::One {
public:
    One(drivers::AllocDir directory, const client::FetchData& wanted, const Tell& tell)
        : directory_{std::move(directory)}, wanted_{wanted}, tell_{tell} {}

    // Once, after `before` has ended.
    static void start(const std::shared_ptr<One>& self, const Open& open,
                      std::shared_ptr<One> before) {
        self->thread_ = std::thread{[self = self.get(), open, before = std::move(before)] {
            if (before) before->join();
            self->run(open);
        }};
    }
    void cancel() {
        const std::lock_guard lock{arriving_->mutex};
        arriving_->cancelled = true;
        arriving_->news.notify_all();
    }
    void join() {
        const std::lock_guard lock{join_mutex_};
        if (thread_.joinable()) thread_.join();
    }

private:
    // The transport's thread fills it, and may do so when all else has gone.
    struct Arriving {
        std::mutex mutex;
        std::condition_variable news;
        Pieces<schema::LogStreamPiece> pieces;
        bool ended{}, cancelled{};
        std::optional<Error> end;
    };

    io::StreamHandlers handlers() {
        return {[to = arriving_](const std::string& bytes) {
                    const std::lock_guard lock{to->mutex};
                    to->pieces.add(bytes);
                    to->news.notify_all();
                },
                [to = arriving_](std::optional<Error> error) {
                    const std::lock_guard lock{to->mutex};
                    to->end = std::move(error);
                    to->ended = true;
                    to->news.notify_all();
                },
                [] {}};
    }

    void run(const Open& open) {
        auto done = fetch(open);
        if (!done) (void)drivers::remove_tree(directory_.shared() + "/" + arriving);
        {
            const std::lock_guard lock{arriving_->mutex};
            if (arriving_->cancelled) return;
        }
        if (done) {
            tell_(client::DataFetched{wanted_.allocation, bytes_, std::move(*done)});
        } else {
            tell_(client::DataFetchFailed{wanted_.allocation, done.error().message, !is_broken_});
        }
    }

    // Returns what is to be said of it.
    Result<std::string> fetch(const Open& open) {
        const std::string folder = directory_.shared() + "/" + arriving;
        const std::string whole = directory_.shared() + "/" + arrived;
        for (const std::string& old : {folder, whole}) {
            if (auto removed = drivers::remove_tree(old); !removed)
                return tl::unexpected{removed.error()};
        }
        if (auto made = drivers::make_directories(folder); !made)
            return tl::unexpected{made.error()};
        stream_.emplace(open(wanted_.node, wanted_.previous, handlers()));
        auto unpacked = moving::unpack(folder, [this] { return next(); });
        // The archive has an end of its own, before that of the stream.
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
        std::unique_lock lock{arriving_->mutex};
        for (;;) {
            if (arriving_->cancelled)
                return fail(Errc::internal, "the node agent gave up this download");
            auto piece = arriving_->pieces.next();
            if (!piece) return tl::unexpected{piece.error()};
            if (!*piece && arriving_->ended) return end();
            if (!*piece) {
                arriving_->news.wait(lock);
                continue;
            }
            schema::LogStreamPiece& told = (*piece)->message;
            if (!told.failure().empty()) {
                const auto code = static_cast<Errc>(told.failure_code());
                is_broken_ = may_pass(code);
                return fail(code, told.failure());
            }
            stream_->consumed((*piece)->size);
            is_whole_ = is_whole_ || told.event() == all_data_sent;
            if (told.bytes().empty()) continue;
            note(told.bytes().size());
            return std::move(*told.mutable_bytes());
        }
    }

    // What ends without the last piece is not whole, however well it ended.
    Result<std::string> end() {
        if (is_whole_ && !arriving_->end) return std::string{};
        is_broken_ = true;
        return fail(Errc::internal, arriving_->end ? arriving_->end->message
                                                   : "the other node stopped in the middle");
    }

    void note(std::size_t bytes) {
        bytes_ += bytes;
        if (io::now() < tell_at_) return;
        tell_at_ = io::now() + progress_interval;
        tell_(client::DataProgress{wanted_.allocation, bytes_});
    }

    const drivers::AllocDir directory_;
    const client::FetchData wanted_;
    const Tell tell_;
    const std::shared_ptr<Arriving> arriving_ = std::make_shared<Arriving>();
    std::optional<io::Stream> stream_;
    std::uint64_t bytes_{};
    bool is_whole_{};
    bool is_broken_{};  // the connection or the servers; another try may do better
    Instant tell_at_ = io::now() + progress_interval;
    std::mutex join_mutex_;
    std::thread thread_;
};

DataArrivals::DataArrivals(std::string alloc_dir, Open open, Tell tell)
    : alloc_dir_{std::move(alloc_dir)}, open_{std::move(open)}, tell_{std::move(tell)} {}

DataArrivals::~DataArrivals() { end_all(); }

void DataArrivals::begin(const client::FetchData& wanted) {
    auto one = std::make_shared<One>(drivers::AllocDir{alloc_dir_, wanted.allocation.text()},
                                     wanted, tell_);
    const std::lock_guard lock{mutex_};
    std::shared_ptr<One>& known = all_[wanted.allocation];
    if (known) known->cancel();
    One::start(one, open_, std::exchange(known, one));
}

void DataArrivals::abandon(const Uuid& allocation) {
    const std::lock_guard lock{mutex_};
    const auto known = all_.find(allocation);
    if (known != all_.end()) known->second->cancel();
}

void DataArrivals::end(const Uuid& allocation) {
    std::shared_ptr<One> one;
    {
        const std::lock_guard lock{mutex_};
        const auto known = all_.extract(allocation);
        if (known.empty()) return;
        one = std::move(known.mapped());
    }
    one->cancel();
    one->join();
}

void DataArrivals::end_all() {
    std::map<Uuid, std::shared_ptr<One>> all;
    {
        const std::lock_guard lock{mutex_};
        all.swap(all_);
    }
    for (const auto& [id, one] : all) one->cancel();
    for (const auto& [id, one] : all) one->join();
}

void take_arrived_data(const drivers::AllocDir& allocation, const std::vector<std::string>& tasks) {
    allocation.inherit({allocation.shared(), arrived}, tasks);
    for (const char* folder : {arriving, arrived})
        (void)drivers::remove_tree(allocation.shared() + "/" + folder);
}

}  // namespace drover::agent
