// Fuzzes templates with the task functions. Each must render or fail with a message, in bounded
// time and memory.
#include <cstdint>
#include <cstdlib>
#include <string_view>

#include "agent/go_template/functions/task_functions.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace drover;
    namespace go = drover::agent::go_template;
    const std::string_view text{reinterpret_cast<const char*>(data), size};
    go::Options options;
    options.missing = go::Options::Missing::null;
    go::TaskInfo info;
    info.variable = [](const std::string& name) { return std::optional{name}; };
    info.read_file = [](const std::string& path) { return Result<std::string>{path}; };
    const auto functions = go::task_functions(std::move(info), options.style);
    const auto value = schema::parse_json(R"({"a":[1,"b",null,{"c":0.5}],"d":true})");
    const auto rendered = go::render(text, *value, functions, options);
    if (!rendered && rendered.error().message.empty()) std::abort();
    return 0;
}
