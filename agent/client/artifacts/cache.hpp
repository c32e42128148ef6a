// Runs artifact downloads, each in its own process. Tasks that request the same artifact at the
// same time share one download, which continues while any of them needs it. A waiting task occupies
// no thread: one caller of tend() drives all downloads.
#pragma once

#include <atomic>
#include <functional>
#include <list>
#include <memory>
#include <mutex>
#include <stop_token>
#include <string>
#include <vector>

#include "agent/client/artifacts/getter/fetch_request.hpp"
#include "agent/config/task_files.hpp"
#include "drivers/shared/os/posix.hpp"

namespace drover::agent {

// The working directory of one download. The destructor removes it.
class FetchedFolder {
public:
    explicit FetchedFolder(std::string path) : path_{std::move(path)} {}
    ~FetchedFolder();
    FetchedFolder(const FetchedFolder&) = delete;
    FetchedFolder& operator=(const FetchedFolder&) = delete;

    [[nodiscard]] const std::string& path() const { return path_; }
    [[nodiscard]] std::string content() const { return path_ + "/out"; }

    fetch::Outcome outcome{};

private:
    std::string path_;
};
// The last owner may move the files out instead of copying them.
using Fetched = std::shared_ptr<FetchedFolder>;

struct DownloadRequest {
    fetch::FetchRequest order;
    drivers::UniqueFd file;  // open if the source is a local file
};

class ArtifactStore {
public:
    // The constructor removes anything that an earlier agent left in `folder`.
    ArtifactStore(ArtifactRules rules, std::string folder);
    ~ArtifactStore();
    ArtifactStore(const ArtifactStore&) = delete;
    ArtifactStore& operator=(const ArtifactStore&) = delete;

    [[nodiscard]] const ArtifactRules& rules() const { return rules_; }
    // fetch() returns immediately, and the caller must then call tend(). tend() calls `then` once,
    // with null if the start was cancelled. `then` must not block, and is never called after
    // stop().
    using OnFetched = std::function<void(Fetched)>;
    void fetch(DownloadRequest request, std::stop_token given_up, OnFetched then);
    // Drives the downloads until none is left. Returns immediately if another thread is already
    // doing so.
    void tend();
    // Abandons the running downloads and all later ones.
    void stop() { stopping_ = true; }

private:
    struct Download;
    using Downloads = std::list<Download>;

    // Calls back the tasks whose download has finished or whose start was cancelled. Returns the
    // downloads that may run now.
    [[nodiscard]] std::vector<Download*> settle();
    void work_on(const std::vector<Download*>& downloads) const;

    ArtifactRules rules_;
    std::string folder_;
    std::atomic<bool> stopping_{false};
    std::mutex mutex_;     // guards the members below, and each download's waiters
    Downloads downloads_;  // in request order
    std::uint64_t count_{};
    bool is_tended_{};
};

}  // namespace drover::agent
