// Runs one image pull, which all tasks that need the image share.
#pragma once

#include <condition_variable>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <stop_token>
#include <string>

#include "drivers/shared/container/runtime/runtime_client.hpp"

namespace drover::drivers {

struct ImageName {
    std::string repository;
    std::string version;  // a tag, or a digest such as "sha256:..."
};
// Splits an image reference. The version defaults to "latest".
[[nodiscard]] ImageName split_image_name(const std::string& name);

struct PullLimits {
    Duration total = std::chrono::minutes{5};
    Duration silence = std::chrono::minutes{2};
};

class ImagePull : public std::enable_shared_from_this<ImagePull> {
public:
    using Progress = std::function<void(std::string)>;

    ImagePull(RuntimeClient& client, std::string image)
        : client_{client}, image_{std::move(image)} {}

    struct Route {
        std::string login{};     // the X-Registry-Auth header
        bool is_native{};        // Podman's own API applies registries.conf to a short name
        bool any_certificate{};  // needs that API
    };

    void begin(const Route& route);
    // Completes without pulling, because another pull has fetched the image meanwhile.
    void skip();
    // Blocks until the pull finishes, `limits` expire or the stop token is triggered. The pull is
    // canceled when its last waiter gives up.
    [[nodiscard]] Result<void> wait(const PullLimits& limits, const Progress& on_progress,
                                    const std::stop_token& no_longer_wanted = {});
    [[nodiscard]] bool is_over() const;

private:
    using Clock = std::chrono::steady_clock;
    struct Layer {
        std::int64_t current = 0;
        std::int64_t total = 0;
    };

    void receive(std::string_view bytes);
    void read_line(const std::string& line);
    void end(const Result<HttpReply>& reply);
    [[nodiscard]] std::string progress() const;
    [[nodiscard]] Error leave(const std::string& why);

    RuntimeClient& client_;
    const std::string image_;
    mutable std::mutex mutex_;
    std::condition_variable changed_;
    std::map<std::string, Layer> layers_;
    std::string line_;
    std::optional<Error> failure_;
    Clock::time_point last_heard_ = Clock::now();
    std::uint64_t request_ = 0;
    int waiting_ = 0;
    bool over_ = false;
};

}  // namespace drover::drivers
