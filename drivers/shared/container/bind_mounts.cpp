#include "drivers/shared/container/bind_mounts.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <sstream>

#include "drivers/shared/container/files/host_path.hpp"

namespace drover::drivers {

std::optional<ConfigValue> as_checked_mount(const ContainerBind& bind) {
    Config mount{{"Type", "bind"}, {"Source", bind.source}, {"Target", bind.target}};
    std::istringstream options{bind.options};
    for (std::string option; std::getline(options, option, ',');) {
        if (option == "ro") {
            mount["ReadOnly"] = true;
        } else if (option.ends_with("private") || option.ends_with("slave") ||
                   option.ends_with("shared")) {
            mount["BindOptions"] = Config{{"Propagation", option}};
        } else {
            return std::nullopt;  // such as an SELinux label
        }
    }
    return ConfigValue{std::move(mount)};
}

Result<void> check_bind_source(const ContainerBind& bind, const std::string& task_dir) {
    bool is_missing = false;
    if (bind.source.starts_with('/')) {
        is_missing = ::access(bind.source.c_str(), F_OK) != 0 && errno == ENOENT;
    } else {
        const std::size_t slash = task_dir.rfind('/');
        const auto found = open_beneath(task_dir.substr(0, slash),
                                        task_dir.substr(slash + 1) + "/" + bind.source, O_PATH);
        is_missing = !found && found.error().code == Errc::not_found;
    }
    if (!is_missing) return {};
    return fail(Errc::invalid_argument, "cannot mount " + bind.target + ": its source " +
                                            bind.source +
                                            " does not exist; create it or correct the path");
}

}  // namespace drover::drivers
