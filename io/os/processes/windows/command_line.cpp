#include "io/os/processes/windows/command_line.hpp"

#include <algorithm>
#include <map>

#include "io/os/path.hpp"
#include "io/os/windows/win32.hpp"

namespace drover::drivers {
namespace {

// Backslashes are special only before a quote, where they are doubled.
std::string quoted_word(const std::string& word, const char* separators) {
    if (!word.empty() && word.find_first_of(separators) == std::string::npos) return word;
    std::string quoted = "\"";
    std::size_t backslashes = 0;
    for (const char one : word) {
        if (one == '"') quoted.append(backslashes + 1, '\\');
        backslashes = one == '\\' ? backslashes + 1 : 0;
        quoted += one;
    }
    return quoted.append(backslashes, '\\') + '"';
}

}  // namespace

Result<std::wstring> command_line_of(const std::vector<std::string>& command) {
    const std::string& program = command.front();
    const bool is_batch = os::matches_glob("*.bat", program) || os::matches_glob("*.cmd", program);
    const bool is_shell = os::matches_glob("*/cmd.exe", os::with_slashes(program));
    const char* const separators = is_batch ? " \t&|<>()^,;=" : " \t\n\v\"";
    std::string line = '"' + with_backslashes(program) + '"';
    for (auto word = command.begin() + 1; word != command.end(); ++word) {
        if (word->contains('\0'))
            return fail(Errc::invalid_argument, "an argument holds a NUL character");
        if (is_batch && word->find_first_of("\"%!\r\n") != std::string::npos) {
            return fail(Errc::invalid_argument,
                        "argument " + std::to_string(word - command.begin()) + " of " + program +
                            " holds \", %, ! or a line break, which cmd.exe would interpret; "
                            "pass it in an environment variable");
        }
        const bool is_verbatim = word + 1 == command.end() && is_shell && line.ends_with(" /s /c");
        line += ' ' + (is_verbatim ? '"' + *word + '"' : quoted_word(*word, separators));
    }
    if (!is_batch) return os::to_utf16(line);
    return os::to_utf16("cmd.exe /d /s /c \"" + line + '"');
}

std::wstring environment_block(const std::vector<std::string>& variables) {
    std::map<std::wstring, std::wstring> by_name;  // Windows wants them sorted
    for (const std::string& variable : variables) {
        const std::wstring whole = os::to_utf16(variable);
        std::wstring name = whole.substr(0, whole.find(L'=', 1));
        ::CharUpperBuffW(name.data(), static_cast<DWORD>(name.size()));
        by_name[name] = whole;
    }
    std::wstring block;
    for (const auto& [name, whole] : by_name) block += whole + L'\0';
    return block + L'\0';
}

std::string with_backslashes(std::string path) {
    std::ranges::replace(path, '/', '\\');
    return path;
}

}  // namespace drover::drivers
