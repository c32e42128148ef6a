#include "agent/client/network/cni_lists.hpp"

#include <algorithm>
#include <filesystem>

#include "agent/client/network/cni_chain.hpp"
#include "io/os/files/posix.hpp"

namespace drover::network {
namespace {

constexpr std::size_t size_max = 1U << 20U;

std::vector<std::string> files_in(const std::string& folder) {
    std::vector<std::string> files;
    std::error_code error;
    for (const auto& entry : std::filesystem::directory_iterator{folder, error}) {
        const auto ending = entry.path().extension();
        if (ending == ".conflist" || ending == ".conf" || ending == ".json")
            files.push_back(entry.path().string());
    }
    std::ranges::sort(files);
    return files;
}

}  // namespace

Lists read_lists(const std::string& folder) {
    Lists lists;
    for (const std::string& file : files_in(folder)) {
        const auto text = drivers::read_file(file, size_max);
        auto list = text ? read_plugin_list(*text) : tl::unexpected{text.error()};
        if (!list) {
            lists.problems.push_back(file + ": " + list.error().message);
            continue;
        }
        const std::string name = *list->find("name")->text();
        if (!lists.sound.emplace(name, std::move(*list)).second)
            lists.problems.push_back(file + ": another file is named \"" + name + "\"");
    }
    return lists;
}

}  // namespace drover::network
