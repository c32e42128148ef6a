// Command lines, environments and names as Windows reads them.
#include "io/os/processes/windows/command_line.hpp"

#include <gtest/gtest.h>

#include "io/os/windows/win32.hpp"

#include <shellapi.h>

#include <random>

#include "io/os/path.hpp"

namespace drover::drivers {
namespace {

std::vector<std::string> split_by_windows(const std::wstring& line) {
    int count = 0;
    wchar_t** const words = ::CommandLineToArgvW(line.c_str(), &count);
    std::vector<std::string> all;
    for (int i = 0; i < count; ++i) all.push_back(os::to_utf8(words[i]));
    ::LocalFree(words);
    return all;
}

TEST(CommandLine, any_words_arrive_as_they_were_given) {
    const std::vector<std::string> pieces{"a", " ", "\t", "\"", "\\", "%", "^", "&", "é", "\n"};
    std::mt19937 random{1};
    for (int round = 0; round < 2000; ++round) {
        std::vector<std::string> command{"C:\\a b\\c.exe", "", "", ""};
        for (auto left = random() % 12; left > 0; --left)
            command[1 + random() % 3] += pieces[random() % pieces.size()];
        ASSERT_EQ(split_by_windows(command_line_of(command).value()), command);
    }
}

TEST(CommandLine, no_argument_of_a_batch_file_can_start_a_command) {
    EXPECT_EQ(command_line_of({"C:/a.BAT", "b&c", "d"}).value(),
              LR"(cmd.exe /d /s /c ""C:\a.BAT" "b&c" d")");
    for (const char* word : {"\"&calc", "%PATH%", "!a!", "a\nb"})
        EXPECT_FALSE(command_line_of({"C:/a.cmd", word})) << word;
}

TEST(CommandLine, the_last_spelling_of_a_variable_counts) {
    using namespace std::literals;
    EXPECT_EQ(environment_block({"PATH=a", "b=1", "Path=c"}), L"b=1\0Path=c\0\0"s);
}

TEST(WindowsPath, names_with_another_meaning_are_reserved) {
    for (const char* name :
         {"a\\b", "c:", "a:stream", "a.", "a ", "nul", "COM1.txt", "aux .c", "a*"})
        EXPECT_TRUE(os::is_reserved_name(name)) << name;
    for (const char* name : {"a.b", "..", "null", "COM10", "console", "é"})
        EXPECT_FALSE(os::is_reserved_name(name)) << name;
}

TEST(WindowsPath, an_absolute_path_has_a_drive_or_a_server) {
    for (const char* path : {"C:\\a", "c:/", "\\\\server\\share"})
        EXPECT_TRUE(os::is_absolute(path));
    for (const char* path : {"/a", "\\a", "C:a", "a", ""}) EXPECT_FALSE(os::is_absolute(path));
}

}  // namespace
}  // namespace drover::drivers
