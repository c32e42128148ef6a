// See cache.hpp.
#include "agent/client/artifacts/cache.hpp"

#include <poll.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "agent/client/artifacts/getter_process.hpp"
#include "agent/log/log.hpp"

namespace drover::agent {
namespace {

constexpr std::size_t fetchers_max = 256;  // further downloads are queued
constexpr int tending_pause_ms = 50;       // poll interval for new and cancelled downloads

}  // namespace

struct ArtifactStore::Download {
    struct Waiter {
        std::stop_token given_up;
        OnFetched then;
    };

    std::string key;  // empty if the download cannot be shared
    DownloadRequest request;
    Fetched folder;
    std::vector<Waiter> waiters{};
    // Only the thread in tend() uses these members. They are declared last, so that the process is
    // killed before its directory is removed.
    std::unique_ptr<GetterProcess> fetcher{};
    bool is_done{};
};

FetchedFolder::~FetchedFolder() {
    if (auto removed = drivers::remove_tree(path_); !removed)
        log(LogLevel::warn, "client.artifact", removed.error().message);
}

ArtifactStore::ArtifactStore(ArtifactRules rules, std::string folder)
    : rules_{std::move(rules)}, folder_{std::move(folder)} {
    (void)drivers::remove_tree(folder_);
}

ArtifactStore::~ArtifactStore() = default;

void ArtifactStore::fetch(DownloadRequest request, std::stop_token given_up, OnFetched then) {
    std::string key = request.file.valid() ? "" : to_text(request.order);
    const std::lock_guard lock{mutex_};
    auto download =
        key.empty() ? downloads_.end() : std::ranges::find(downloads_, key, &Download::key);
    if (download == downloads_.end()) {
        auto folder = std::make_shared<FetchedFolder>(folder_ + "/" + std::to_string(++count_));
        download = downloads_.insert(
            downloads_.end(), Download{std::move(key), std::move(request), std::move(folder)});
    }
    download->waiters.push_back({std::move(given_up), std::move(then)});
}

void ArtifactStore::tend() {
    {
        const std::lock_guard lock{mutex_};
        if (std::exchange(is_tended_, true)) return;
    }
    while (!stopping_) {
        work_on(settle());
        const std::lock_guard lock{mutex_};
        if (!downloads_.empty()) continue;
        is_tended_ = false;
        return;
    }
}

// Finished downloads are not cached. The next task downloads again, because the source may have
// changed.
std::vector<ArtifactStore::Download*> ArtifactStore::settle() {
    std::vector<Download*> active;
    std::vector<std::pair<OnFetched, Fetched>> answers;
    Downloads ended;
    {
        const std::lock_guard lock{mutex_};
        for (auto next = downloads_.begin(); next != downloads_.end();) {
            const auto one = next++;
            for (Download::Waiter& waiter : one->waiters) {
                if (!one->is_done && !waiter.given_up.stop_requested()) continue;
                answers.emplace_back(std::exchange(waiter.then, nullptr),
                                     one->is_done ? one->folder : nullptr);
            }
            std::erase_if(one->waiters, [](const auto& waiter) { return !waiter.then; });
            if (one->waiters.empty())
                ended.splice(ended.end(), downloads_, one);
            else if (active.size() < fetchers_max)
                active.push_back(&*one);
        }
    }
    ended.clear();
    for (auto& [then, fetched] : answers) then(std::move(fetched));
    return active;
}

void ArtifactStore::work_on(const std::vector<Download*>& downloads) const {
    if (downloads.empty()) return;
    const auto finish = [](Download& download, fetch::Outcome outcome) {
        download.fetcher.reset();
        download.folder->outcome = std::move(outcome);
        download.is_done = true;
    };
    std::vector<pollfd> answers;
    for (Download* const one : downloads) {
        if (!one->fetcher) {
            if (auto made = drivers::make_directories(one->folder->path()); !made) {
                finish(*one, {made.error().message, true});
                continue;
            }
            one->fetcher = std::make_unique<GetterProcess>(one->request.order, one->folder->path(),
                                                           rules_.environment, one->request.file);
        }
        answers.push_back({one->fetcher->descriptor(), POLLIN, 0});
    }
    (void)::poll(answers.data(), answers.size(), tending_pause_ms);
    for (Download* const one : downloads) {
        if (!one->fetcher) continue;
        if (auto outcome = one->fetcher->wait(std::chrono::milliseconds{0}))
            finish(*one, std::move(*outcome));
    }
}

}  // namespace drover::agent
