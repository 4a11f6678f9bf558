# Outside the checkout, with the package installed:
#
#     cmake -B build && cmake --build build && build/million localhost:19092
cmake_minimum_required(VERSION 4.4)
project(example LANGUAGES CXX)
find_package(moldau REQUIRED)
foreach(name million invoices)
    add_executable(${name} ${name}.cc)
    target_link_libraries(${name} moldau::client)
endforeach()
