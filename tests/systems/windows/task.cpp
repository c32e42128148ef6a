// The program that tasks run in the tests under Wine.
//   task serve PORT FILE   starts a child, and answers every HTTP request with the file's content
//   task print WORD...     prints each word, then the standard input, and exits with their count
//   task sleep             ignores Ctrl-C
#include "io/os/windows/win32.hpp"

#include <cstdlib>
#include <fstream>
#include <iostream>
#include <sstream>

#include "io/os/process.hpp"
#include "io/os/processes/spawn.hpp"

namespace {

BOOL WINAPI say_goodbye(DWORD /*event*/) {
    std::cout << "interrupted" << std::endl;
    std::_Exit(0);
}

int serve(int port, const char* file) {
    ::SetConsoleCtrlHandler(say_goodbye, TRUE);
    const auto child =
        drover::drivers::spawn_program({.command = {drover::os::own_program(), "sleep"}});
    const SOCKET listener = ::socket(AF_INET, SOCK_STREAM, 0);
    sockaddr_in any{};
    any.sin_family = AF_INET;
    any.sin_port = ::htons(static_cast<u_short>(port));
    if (!child || ::bind(listener, reinterpret_cast<sockaddr*>(&any), sizeof any) != 0 ||
        ::listen(listener, SOMAXCONN) != 0)
        return 1;
    std::cout << "serving" << std::endl;
    std::cerr << "a warning" << std::endl;
    while (true) {
        const SOCKET client = ::accept(listener, nullptr, nullptr);
        char request[4096];
        ::recv(client, request, sizeof request, 0);
        std::ostringstream response;
        response << "HTTP/1.0 200 OK\r\n\r\n" << std::ifstream{file}.rdbuf();
        ::send(client, response.str().data(), static_cast<int>(response.str().size()), 0);
        ::closesocket(client);
    }
}

}  // namespace

int main(int argc, char** argv) {
    drover::os::prepare_process();
    const std::string mode = argc > 1 ? argv[1] : "";
    if (mode == "serve" && argc == 4) return serve(std::atoi(argv[2]), argv[3]);
    if (mode == "print") {
        for (int i = 2; i < argc; ++i) std::cout << '[' << argv[i] << "]\n";
        for (std::string line; std::getline(std::cin, line);) std::cout << line << '\n';
        return argc - 2;
    }
    ::SetConsoleCtrlHandler(nullptr, TRUE);
    ::Sleep(INFINITE);
}
