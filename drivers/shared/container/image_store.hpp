// The images that tasks need: fetched once for all who ask at the same time, and removed a while
// after the last task has gone. Only images that the store has fetched itself are removed.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <stop_token>
#include <string>

#include "drivers/shared/container/engine_api.hpp"
#include "drivers/shared/container/image_pull.hpp"
#include "drivers/shared/container/registry_login.hpp"

namespace drover::drivers {

struct ImageOptions {
    LoginSources logins;
    PullLimits limits;
    bool clean = true;
    Duration clean_after = std::chrono::minutes{3};
};

struct ImageWish {
    std::string name;
    std::string archive;  // a tar that holds it, in the task's own `local`; or none
    std::string archive_root;
    bool force_pull = false;
    std::optional<RegistryLogin> login;
    bool login_may_fail = false;
    bool any_certificate = false;  // the registry's is not checked; for Podman alone
    std::optional<Duration> pull_timeout;
    std::stop_token given_up{};
};

class ImageStore {
public:
    ImageStore(EngineApi& engine, ImageOptions options)
        : engine_{engine}, options_{std::move(options)} {}

    // What the engine knows of the image, once it is there.
    [[nodiscard]] Result<ConfigValue> provide(const ImageWish& wish,
                                              const ImagePull::Progress& on_progress);
    // A container that was started or found again needs it, until it is released.
    // `fetched_id` is what fetched_id() returned when the container started, maybe in an earlier
    // process of the agent.
    void use(const std::string& image, const std::string& fetched_id);
    void release(const std::string& image);
    // The id of the image that the store has pulled or loaded under this name; empty if none.
    [[nodiscard]] std::string fetched_id(const std::string& image);

private:
    struct Use {
        int containers = 0;
        std::uint64_t released = 0;  // how often: a later use makes an earlier clean-up void
    };

    [[nodiscard]] Result<ConfigValue> find(const std::string& image);
    [[nodiscard]] Result<void> fetch(const ImageWish& wish, const ImagePull::Progress& on_progress);
    [[nodiscard]] Result<void> load(const ImageWish& wish);
    [[nodiscard]] Result<std::string> login_of(const ImageWish& wish) const;
    [[nodiscard]] Result<void> pull(const ImageWish& wish, const std::string& login,
                                    const ImagePull::Progress& on_progress);
    void clean(const std::string& image, std::uint64_t released);

    EngineApi& engine_;
    ImageOptions options_;
    std::mutex mutex_;
    std::map<std::string, std::shared_ptr<ImagePull>> pulls_;  // by name and login
    std::map<std::string, Use> uses_;
    std::map<std::string, std::string> fetched_;  // ids by name
};

}  // namespace drover::drivers
