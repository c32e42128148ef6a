// The configuration of a running agent: the one from its startup, with the reloaded settings.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <mutex>
#include <utility>
#include <vector>

#include "agent/config/config.hpp"
#include "engine/base/result.hpp"

namespace drover::agent {

// This class is thread-safe.
class LiveConfig {
public:
    using Load = std::function<Result<Config>()>;

    // `at_startup` must outlive this object. `load` is empty if there are no files to read again.
    LiveConfig(const Config& at_startup, Load load)
        : at_startup_{at_startup}, load_{std::move(load)} {}

    // The reference stays valid after a reload.
    [[nodiscard]] const Config& current() const { return *current_; }
    // Reloads run one at a time. `reload_files` runs first, and even if the configuration has an
    // error, because the old certificates may be about to expire.
    [[nodiscard]] Result<void> reload(const std::function<void()>& reload_files);

private:
    const Config& at_startup_;
    const Load load_;
    std::mutex mutex_;  // is held for a whole reload
    // There is one entry for each reload that changed the files. Old entries are kept because a
    // request may still be reading them.
    std::vector<std::unique_ptr<const Config>> reloaded_;
    std::atomic<const Config*> current_{&at_startup_};
};

}  // namespace drover::agent
