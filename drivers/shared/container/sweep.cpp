// Removes dangling containers, which this node started but no allocation tracks. They remain if the
// agent was killed during a start, or if the runtime was down when they should have been removed.
#include "drivers/shared/container/container_driver.hpp"
#include "drivers/shared/container/container_labels.hpp"
#include "engine/base/percent_encoding.hpp"
#include "io/os/files/posix.hpp"

namespace drover::drivers {

void ContainerDriver::serve_node(const std::string& id) {
    const std::lock_guard lock{mutex_};
    node_id_ = id;
}

void ContainerDriver::sweep_later() {
    runtime_.client().after(options_.dangling.period, [this] { sweep(); });
}

void ContainerDriver::sweep() {
    sweep_later();
    std::string node;
    {
        const std::lock_guard lock{mutex_};
        node = node_id_;
    }
    if (node.empty() || options_.dangling.dry_run) return;
    const ConfigValue::List labels{std::string{label_of_node} + "=" + node};
    const std::string filters = to_json(ConfigValue::Object{{"label", labels}});
    runtime_.client().start({.path = "/containers/json?all=1&filters=" + percent_encoded(filters),
                             .timeout = runtime_.timeout()},
                            {}, [this](const Result<HttpReply>& reply) {
                                const auto containers = parse_reply(reply);
                                if (containers) remove_dangling(*containers);
                            });
}

void ContainerDriver::remove_dangling(const ConfigValue& containers) {
    const std::lock_guard lock{mutex_};
    for (const ConfigValue& container : list_in(containers, {})) {
        const std::string id = text_in(container, {"Id"});
        const WallTime made{number_in(container, {"Created"}) * 1'000'000'000};
        if (watches_.contains(id) || helpers_.contains(id)) continue;
        if (wall_now() - made < options_.dangling.grace) continue;
        runtime_.client().start({.method = "DELETE",
                                 .path = "/containers/" + id + "?force=1&v=1",
                                 .timeout = runtime_.timeout()},
                                {}, {});
    }
}

}  // namespace drover::drivers
