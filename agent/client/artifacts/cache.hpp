// Runs artifact downloads, each in its own process. Tasks that request the same artifact at the
// same time share one download, which continues while any of them needs it. No thread waits for a
// download.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <stop_token>
#include <string>
#include <vector>

#include "agent/client/artifacts/getter/fetch_request.hpp"
#include "agent/config/blocks/task_files.hpp"
#include "io/os/files/posix.hpp"
#include "io/runtime/strand.hpp"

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
    // fetch() returns immediately. `then` is called once, with null if the start was cancelled. It
    // must not block, and is never called after stop().
    using OnFetched = std::function<void(Fetched)>;
    void fetch(DownloadRequest request, std::stop_token given_up, OnFetched then);
    // Abandons the running downloads and all later ones.
    void stop() { strand_.stop(); }

private:
    using Id = std::uint64_t;
    struct Waiter;
    struct Download;

    // These functions run on the strand.
    void add(DownloadRequest request, const std::stop_token& given_up, OnFetched then);
    void withdraw(Id download, Id waiter);
    void begin_queued();
    void finish(Id id, fetch::Outcome outcome);
    void remove(Id id);

    ArtifactRules rules_;
    std::string folder_;
    Id last_id_{};
    io::Strand strand_;
    std::map<Id, std::unique_ptr<Download>> downloads_;
    std::map<std::string, Id> shared_;  // by the text of the request
    std::set<Id> queued_;
};

}  // namespace drover::agent
