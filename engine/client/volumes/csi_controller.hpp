// Makes the calls to this node's controller plugins that the servers have assigned to it. Nothing
// is stored: every call is idempotent, so a restarted agent repeats those that are still listed.
#pragma once

#include <map>

#include "engine/client/volumes/csi_plugins.hpp"

namespace drover::client {

class CsiController {
public:
    void take_work(const schema::CsiWork& work, const Turn& turn);
    void on(const CsiCallEnded& ended, Turn& turn);
    void advance(const CsiPlugins& plugins, CsiStep& step);
    void add_to_report(schema::CsiReport& report) const;
    [[nodiscard]] bool has_work_for(const std::string& plugin) const;

private:
    // An operator's request if it has an ID, and otherwise an attachment or a detachment.
    struct Job {
        schema::CsiOperation operation{};  // its volume is set in both cases
        schema::CsiAttachment attachment{};
        bool is_listed{};
        Instant gives_up_at{};
        CsiCaller caller{};
        std::optional<schema::CsiResult> result{};

        [[nodiscard]] bool is_operation() const { return !operation.id().empty(); }
        [[nodiscard]] const schema::CsiVolume& volume() const {
            return operation.request().volume();
        }
    };

    std::map<std::string, Job> jobs_;
};

}  // namespace drover::client
