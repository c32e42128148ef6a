#include "agent/client/artifacts/cache.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "agent/client/artifacts/getter_process.hpp"
#include "agent/log/log.hpp"

namespace drover::agent {
namespace {

constexpr std::size_t fetchers_max = 256;  // further downloads are queued

}  // namespace

struct ArtifactStore::Waiter {
    OnFetched then;
    std::unique_ptr<std::stop_callback<std::function<void()>>> on_given_up;
};

struct ArtifactStore::Download {
    std::string key;  // empty if the download cannot be shared
    DownloadRequest request;
    Fetched folder;
    std::map<Id, Waiter> waiters{};
    // This is declared last, so that the process is killed before its directory is removed.
    std::unique_ptr<GetterProcess> getter{};
};

FetchedFolder::~FetchedFolder() {
    if (auto removed = drivers::remove_tree(path_); !removed)
        log(LogLevel::warn, "client.artifact", removed.error().message);
}

ArtifactStore::ArtifactStore(ArtifactRules rules, std::string folder)
    : rules_{std::move(rules)}, folder_{std::move(folder)} {
    (void)drivers::remove_tree(folder_);
}

ArtifactStore::~ArtifactStore() { stop(); }

void ArtifactStore::fetch(DownloadRequest request, std::stop_token given_up, OnFetched then) {
    strand_.post([this, shared = std::make_shared<DownloadRequest>(std::move(request)),
                  given_up = std::move(given_up),
                  then = std::move(then)] { add(std::move(*shared), given_up, then); });
}

void ArtifactStore::add(DownloadRequest request, const std::stop_token& given_up, OnFetched then) {
    if (given_up.stop_requested()) return then(nullptr);
    const Id waiter = ++last_id_;
    std::string key = request.file.valid() ? "" : to_text(request.order);
    const Id id = key.empty() ? waiter : shared_.try_emplace(key, waiter).first->second;
    if (id == waiter) {
        auto folder = std::make_shared<FetchedFolder>(folder_ + "/" + std::to_string(id));
        downloads_[id] = std::make_unique<Download>(
            Download{std::move(key), std::move(request), std::move(folder)});
        queued_.insert(id);
    }
    const auto cancel = [this, id, waiter] {
        strand_.post([this, id, waiter] { withdraw(id, waiter); });
    };
    downloads_.at(id)->waiters[waiter] = {
        std::move(then),
        std::make_unique<std::stop_callback<std::function<void()>>>(given_up, cancel)};
    begin_queued();
}

void ArtifactStore::withdraw(Id download, Id waiter) {
    if (!downloads_.contains(download)) return;
    auto& waiters = downloads_.at(download)->waiters;
    const auto gone = waiters.extract(waiter);
    if (waiters.empty()) remove(download);
    gone.mapped().then(nullptr);
    begin_queued();
}

void ArtifactStore::begin_queued() {
    while (!queued_.empty() && downloads_.size() - queued_.size() < fetchers_max) {
        const Id id = queued_.extract(queued_.begin()).value();
        Download& download = *downloads_.at(id);
        const auto on_done = [this, id](fetch::Outcome outcome) { finish(id, std::move(outcome)); };
        download.getter = std::make_unique<GetterProcess>(
            strand_, download.request.order, download.folder->path(), rules_.environment,
            download.request.file, on_done);
    }
}

// Finished downloads are not cached. The next task downloads again, because the source may have
// changed.
void ArtifactStore::finish(Id id, fetch::Outcome outcome) {
    Fetched folder = downloads_.at(id)->folder;
    folder->outcome = std::move(outcome);
    std::map<Id, Waiter> waiters = std::move(downloads_.at(id)->waiters);
    remove(id);
    const Id last = waiters.rbegin()->first;
    for (auto& [waiter, one] : waiters)
        one.then(waiter == last ? std::exchange(folder, nullptr) : folder);
    begin_queued();
}

void ArtifactStore::remove(Id id) {
    shared_.erase(downloads_.at(id)->key);
    queued_.erase(id);
    downloads_.erase(id);
}

}  // namespace drover::agent
