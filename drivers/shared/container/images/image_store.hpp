// Pulls and garbage-collects container images. Concurrent requests for an image share one pull. An
// image is removed some time after its last task, and only if this store fetched it.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <stop_token>
#include <string>

#include "drivers/shared/container/images/image_pull.hpp"
#include "drivers/shared/container/images/registry_login.hpp"
#include "drivers/shared/container/runtime/runtime_api.hpp"

namespace drover::drivers {

struct ImageOptions {
    LoginSources logins;
    PullLimits limits;
    bool searches_registries = false;  // the runtime decides where a short name comes from
    bool clean = true;
    Duration clean_after = std::chrono::minutes{3};
};

struct ImageRequest {
    std::string name;
    std::string archive;  // tar file in the task's `local` directory to load, or empty
    std::string archive_root;
    bool force_pull = false;
    std::optional<RegistryLogin> login;
    bool login_may_fail = false;
    bool any_certificate = false;  // skip TLS verification of the registry; Podman only
    std::optional<Duration> pull_timeout;
    std::stop_token given_up{};
};

class ImageStore {
public:
    ImageStore(RuntimeApi& engine, ImageOptions options)
        : runtime_{engine}, options_{std::move(options)} {}

    // Pulls or loads the image if necessary, and returns the runtime's inspect response for it.
    [[nodiscard]] Result<ConfigValue> provide(const ImageRequest& request,
                                              const ImagePull::Progress& on_progress);
    // Counts a started or recovered container as a user of the image, until release(). `fetched_id`
    // is the value of fetched_id() when the container started, possibly in an earlier agent
    // process.
    void use(const std::string& image, const std::string& fetched_id);
    void release(const std::string& image);
    // Returns the ID of the image that the store fetched under this name, or an empty string.
    [[nodiscard]] std::string fetched_id(const std::string& image);

private:
    struct Use {
        int containers = 0;
        std::uint64_t released = 0;  // release count; a later release cancels an earlier cleanup
    };

    [[nodiscard]] Result<ConfigValue> find(const std::string& image);
    [[nodiscard]] Result<void> fetch(const ImageRequest& request,
                                     const ImagePull::Progress& on_progress);
    [[nodiscard]] Result<void> load(const ImageRequest& request);
    [[nodiscard]] Result<std::string> login_of(const ImageRequest& request, bool searches) const;
    [[nodiscard]] std::vector<std::string> search_registries() const;
    [[nodiscard]] Result<void> pull_with_login(const ImageRequest& request, bool searches,
                                               const ImagePull::Progress& on_progress);
    [[nodiscard]] Result<void> pull(const ImageRequest& request, const ImagePull::Route& route,
                                    const ImagePull::Progress& on_progress);
    void clean(const std::string& image, std::uint64_t released);

    RuntimeApi& runtime_;
    ImageOptions options_;
    std::mutex mutex_;
    // keyed by image name and credentials
    std::map<std::string, std::shared_ptr<ImagePull>> pulls_;
    std::map<std::string, Use> uses_;
    std::map<std::string, std::string> fetched_;  // image ID by name
};

}  // namespace drover::drivers
